import type { DoubtCode, NoteCode } from '../../mandates/mandates.ts';
import type { Config } from '../../platform/config.ts';
import { type Finding, ok, warn } from './finding.ts';
import { checkStoredData } from './stored-data.ts';

const descriptions: Record<DoubtCode, string> & Partial<Record<NoteCode, string>> = {
  stricter_allow: 'a stricter "allow" takes nobody away',
  older_rule_remains: 'an amendment leaves an older rule in force',
  two_readings: 'a stricter reading would take signers away',
  seems_replaced: 'a later instrument seems to replace somebody',
  role_misspelt: 'a misspelt role is not counted',
  term_still_in_force: 'a shortened term is still extended',
  term_extended: 'a past term was extended without a new paper',
  partner_left: 'a partner left without a successor',
  partner_removed: "a partner's entry was deleted",
  grant_unbounded: 'a procuração names no acts',
  acts_unnamed: 'only general powers cover guarantees or real estate',
  product_misspelt: 'a restriction is for a misspelt product',
  attorney_uncertain: 'an attorney signs only after a review',
  term_limited: 'the by-laws cut a procuração short',
  holder_missing: 'nobody holds a procuração that has rules',
  attorney_unlinked: 'an attorney cites no procuração',
  title_unconfirmed: 'a title has no confirmed role',
  clause_binds: 'a clause in words sends orders to review',
  capital_incomplete: 'part of the capital has no holder',
  quotas_unassigned: "a departed partner's quotas have no holder",
  fewer_signers: 'a departure lets fewer people sign',
  board_gap: 'nobody is in office between two boards',
  prohibition_binds_all: "a procuração's prohibition binds everybody",
  grant_remains: 'a person keeps another procuração after a revocation',
  delegation_undated: 'a sub-delegation has no date',
  delegation_unlinked: 'a substabelecimento names no delegator',
  delegation_forbidden: 'a procuração forbids its substabelecimento',
  role_not_named: 'no rule names a role',
  role_not_held: 'nobody has a role that a rule names',
};

/** These are common, so their lists are cut short. For the others, every company is named. */
const common = ['role_not_named', 'role_not_held', 'acts_unnamed'];

const maxNamedFor = (code: string): number => (common.includes(code) ? 20 : Number.POSITIVE_INFINITY);

/**
 * The `lastro doctor` check that lists the companies and areas whose stored records have warnings, such as a rule that
 * needs a role that nobody holds.
 */
export const checkMandates = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (pool) => {
    const { areaWarningLines, findWarnings } = await import('../../mandates/mandates.ts');
    const { checked, companies } = await findWarnings(pool, new Date());
    const ofAreas = await areaWarningLines(pool, new Date());
    if (companies.length + ofAreas.length === 0) {
      return ok(`no warnings (companies checked: ${checked})`);
    }

    const lines = Object.entries(descriptions).flatMap(([code, description]) => {
      const names = companies
        .filter(({ codes }) => codes.some((one) => one === code))
        .map(({ name, cnpj }) => `${name} (${cnpj})`);
      const maxNamed = maxNamedFor(code);
      const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
      return names.length > 0 ? [`${description}: ${names.slice(0, maxNamed).join(', ')}${more}`] : [];
    });
    return warn(
      [...lines, ...ofAreas].join('; '),
      'For details, run `lastro mandates show CNPJ`, or `lastro mandates export | lastro mandates apply - --dry-run`; see docs/desk/doubts.md.',
    );
  });
