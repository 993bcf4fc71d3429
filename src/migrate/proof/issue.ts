import { ExpectedError } from '../../platform/errors.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import { newId } from '../../shared/ids.ts';
import type { Counters } from '../copy/counters.ts';
import type { MigrateDeps, MigrateRequest } from '../copy/deps.ts';
import { countLosses } from '../losses.ts';
import { byName, type SourceModel } from '../plan/model.ts';
import type { Plan } from '../plan/plan-file.ts';
import { sourceName } from '../sqlserver/address.ts';
import { type Certificate, signCertificate } from '../state/certificate.ts';
import { sizeOf } from '../state/journal.ts';
import { usEnglish } from '../tsql/language.ts';
import { collisionsOf } from './collisions.ts';
import { acceptedDoubts, planDoubts } from './doubts.ts';
import type { Evidence } from './evidence.ts';
import { leftBehindOf } from './left-behind.ts';
import { constraintsOf, identitiesOf, sequencesOf } from './target-facts.ts';
import type { TransformationProof } from './transformation.ts';

export type ValidateDeps = MigrateDeps & { readonly keys: SigningKeys };

export type Signed = { readonly certificate: Certificate; readonly jws: string };

/** `remarks` are those of the certificate's `notProven` that concern this plan, and not every migration. */
export type Proven = Signed & { readonly remarks: readonly string[] };

/**
 * The period in which writes to the source were stopped. `readOnly` is true if the database itself was
 * read-only throughout.
 */
export type Freeze = { readonly from: Date; readonly readOnly: boolean; readonly isRehearsal?: boolean };

type Facts = {
  readonly request: MigrateRequest;
  readonly model: SourceModel;
  readonly evidence: Evidence;
  readonly transformed: TransformationProof;
  readonly counters: Counters;
  readonly freeze?: Freeze;
};

/**
 * Returns the data losses to list in the certificate.
 * @throws ExpectedError for a loss that the plan has not accepted
 */
export const acceptedLosses = (plan: Plan, { tables }: Evidence): Certificate['losses'] =>
  countLosses(plan, (source) => tables.find(({ table }) => table.source === source)?.losses ?? {}).map(
    ({ acceptedBy, reason, ...loss }) => {
      if (acceptedBy !== null && reason !== null) return { ...loss, acceptedBy, reason };
      throw new ExpectedError(
        `The loss ${loss.finding} has not been accepted. Add it to "accepted" in plan.json, with a name and a reason`,
        1,
      );
    },
  );

/** The limits of every certificate of its kind. */
const generalLimits = ({ request: { plan }, model, transformed, freeze }: Facts): string[] => {
  const tables = byName(model.tables);
  const hasExpressions = plan.tables.some(({ source }) => {
    const { checks = [], columns = [] } = tables.get(source) ?? {};
    return checks.length > 0 || columns.some((column) => column.default !== null || column.computed !== null);
  });

  return [
    ...(freeze
      ? []
      : ['The source was not frozen: each table was equal when it was read, and may have changed since.']),
    ...(hasExpressions || plan.views.length > 0
      ? ['Defaults, checks, computed columns and views are not proven to behave the same for future rows.']
      : []),
    ...(transformed.transformation?.files.length
      ? ['Transformed tables are not compared with the source: only the checks prove their meaning.']
      : []),
  ];
};

const remarksOf = ({ request: { plan }, model, evidence, transformed, freeze }: Facts): string[] => {
  const tables = byName(model.tables);
  const listed = (words: string, names: readonly string[]): string[] =>
    names.length > 0 ? [`${words}: ${names.join(', ')}.`] : [];
  const sources = (items: readonly { source: string }[]): string[] => items.map(({ source }) => source);
  const { files = [], checks = [] } = transformed.transformation ?? {};

  return [
    ...(model.caveats ?? []),
    ...(freeze?.isRehearsal
      ? ['This was a rehearsal: the source was thawed afterwards, and nothing was switched.']
      : []),
    ...(freeze?.readOnly === false
      ? ['The source database was not read-only: a write after the last check of its table is not ruled out.']
      : []),
    ...(model.state.isReplica ? ['The source is a replica: its primary was not compared.'] : []),
    ...(files.length > 0 && checks.length === 0
      ? ['transform/ has no check, so nothing proves that its rows are right.']
      : []),
    ...listed(
      'These tables of ddl/ keep their rows from run to run, so a new target may get other rows in them, and in the tables that are built from them',
      transformed.lasting,
    ),
    ...listed(
      'These views are equal except for case or accents, because each database chooses how to spell a group',
      sources(evidence.views.filter(({ ignoresCase }) => ignoresCase)),
    ),
    ...listed(
      'These views were copied as tables, which follow no later change and have no way back',
      sources(plan.tables.filter(({ source }) => !tables.has(source))),
    ),
    ...listed('These views were compared before the last changes to the tables', evidence.earlierViews),
    ...listed(
      'The sums and the hash of computed columns date from before the last changes, which were compared separately, and the counts of losses are upper bounds, for',
      evidence.tables.filter(({ changedRows }) => changedRows > 0).map(({ table }) => table.source),
    ),
    ...listed(
      'Only the rows that a security policy shows to the login were compared in',
      sources(plan.tables.filter(({ source }) => tables.get(source)?.filteredBy !== undefined)),
    ),
  ];
};

/**
 * Returns what a certificate would list as left behind and as accepted.
 * @throws ExpectedError for a loss or a doubt that the plan has not accepted
 */
export const requireAccepted = async (
  { target }: MigrateDeps,
  { request, model, evidence, transformed, counters }: Facts,
) => {
  const { plan } = request;
  const losses = acceptedLosses(plan, evidence);
  const leftBehind = await leftBehindOf(target, plan, model);
  const collisions = await collisionsOf(target, plan, counters);

  const doubts = [
    ...(await planDoubts(target, request, model, leftBehind)),
    ...collisions.doubts,
    ...transformed.doubts,
  ];
  return { losses, leftBehind, accepted: acceptedDoubts(plan, doubts), remarks: collisions.remarks };
};

/**
 * Issues and signs a certificate for a comparison that found no differences.
 * @throws ExpectedError for a loss or a doubt that the plan has not accepted
 */
export const issueCertificate = async (deps: ValidateDeps, facts: Facts): Promise<Proven> => {
  const { request, model, evidence, transformed, freeze } = facts;
  const { plan } = request;
  // Reads the clock before any slow step, because the certificate says that the source was frozen until this
  // time, and nothing later has been verified.
  const now = deps.clock();
  const { rows } = await deps.target.query<{ version: string }>('SELECT version()');
  const { losses, leftBehind, accepted, ...ofCounters } = await requireAccepted(deps, facts);
  const remarks = [...ofCounters.remarks, ...remarksOf(facts)];

  const certificate: Certificate = {
    certificateId: newId('cert', now),
    migration: plan.name,
    issuedAt: now.toISOString(),
    issuedBy: runOrigin().startedBy,
    source: {
      address: sourceName(deps.source),
      ...plan.source,
      server: model.server,
      language: plan.source.language ?? usEnglish,
    },
    target: { address: deps.targetName, server: rows[0]?.version ?? '' },
    tables: evidence.tables.map(({ table: { source, target, columns }, ranges, root, witnesses }) => ({
      ...{ source, target, root, ...sizeOf(ranges) },
      columns: columns.map((each) => ({
        source: each.source,
        type: each.type,
        target: each.target,
        targetType: each.targetType,
      })),
      witnesses: [...witnesses],
    })),
    computed: [...evidence.tables.flatMap(({ computed }) => computed ?? []), ...evidence.views].map(
      ({ source, target, rows, sha256 }) => ({ source, target, rows, sha256 }),
    ),
    losses,
    ...(accepted.length > 0 && { accepted }),
    constraints: await constraintsOf(deps.target, plan),
    identities: await identitiesOf(deps.target, plan),
    sequences: await sequencesOf(deps.target, plan),
    leftBehind,
    notProven: [...generalLimits(facts), ...remarks],
    ...(transformed.transformation && { transformation: transformed.transformation }),
    freeze: freeze
      ? { from: freeze.from.toISOString(), to: now.toISOString(), readOnly: freeze.readOnly }
      : null,
  };
  return { certificate, jws: await signCertificate(deps.keys, certificate), remarks };
};
