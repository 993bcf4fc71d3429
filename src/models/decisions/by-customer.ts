import { ExpectedError } from '../../platform/errors.ts';
import { type FieldViolation, Problem } from '../../platform/http/problem.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { readDocument } from '../../shared/written/document.ts';
import { featureNames } from '../definition/features.ts';
import type { Person } from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';
import { loadArtefact } from '../versions/versions.ts';
import type { Application } from './application.ts';
import type { FeatureLookup, LookedUp } from './feature-lookup.ts';
import type { DecisionView } from './view.ts';

/**
 * Dependencies of a decision by customer key. `features` opens the lake lazily, when a model version first
 * needs it.
 */
export type LookupDeps = { readonly db: Db; readonly features: () => Promise<FeatureLookup> };

const refuse = (violations: FieldViolation[]): never => {
  throw new Problem('validation-failed', 'The application cannot be decided by its customer.', {
    violations,
  });
};

/**
 * Returns an application's variables, adding the version's features if the application names a customer.
 * `snapshots` is null if no feature was computed.
 * @throws Problem `validation-failed` if the key is invalid or the request also sent a feature; `conflict` if
 * a table cannot be read
 */
export const withFeatures = async (
  deps: LookupDeps,
  artefact: Artefact,
  { customer, variables }: Pick<Application, 'customer' | 'variables'>,
  at: Date,
): Promise<Pick<LookedUp, 'stopped'> & { variables: Person; snapshots: LookedUp['snapshots'] | null }> => {
  const [first] = artefact.features ?? [];
  if (customer === undefined || !first) return { variables, snapshots: null, stopped: [] };
  const { keyType = 'cpf' } = first;
  const key = keyType === 'id' ? customer : readDocument(customer, keyType);
  if (key === undefined)
    return refuse([{ pointer: '/customer', message: `expected a valid ${keyType.toUpperCase()}` }]);
  const sent = featureNames(artefact.features).filter((name) => Object.hasOwn(variables, name));
  if (sent.length > 0)
    refuse(
      sent.map((name) => ({
        pointer: `/variables/${name}`,
        message: 'is computed from the lake; omit it, or omit `customer`',
      })),
    );
  try {
    const { values, ...read } = await (await deps.features()).valuesOf(artefact, key, at);
    return { variables: { ...variables, ...values }, ...read };
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    // Do not pass on the SQL engine's message, because it may quote a data value.
    const cause = /^[\w ]+ Error:/.exec(error.message)
      ? 'a query failed; `lastro model monitor` shows why'
      : error.message;
    throw new Problem('conflict', `The features of model ${artefact.model} cannot be read: ${cause}`);
  }
};

const without = (decision: DecisionView, hidden: readonly string[]): DecisionView => {
  const isHidden = ({ variable }: { variable: string }): boolean => hidden.includes(variable);
  const blank = <Item extends { variable: string }>(item: Item): Item =>
    isHidden(item) ? { ...item, value: null } : item;
  let { explanation } = decision;
  const reasons = decision.reasons.map((each) => {
    if (!isHidden(each) || each.rule !== undefined) return each;
    const text = `Pesou a informação sobre “${decision.parts.find(({ variable }) => variable === each.variable)?.reason}”.`;
    explanation = explanation.replace(each.text, () => text);
    return { ...each, text };
  });
  return {
    ...decision,
    parts: decision.parts.map(blank),
    unknown: decision.unknown.map(blank),
    knockOuts: decision.knockOuts?.map((each) =>
      hidden.includes(each.field) ? { ...each, value: null } : each,
    ),
    outOfRange: decision.outOfRange?.filter((each) => !isHidden(each)),
    reasons,
    explanation,
    withheld: [...hidden],
  };
};

/**
 * Returns the decisions with values redacted if they came from tables or columns that the model's bank
 * department (area) may no longer read.
 */
export const withholdUnreadable = async (
  deps: LookupDeps,
  decisions: readonly DecisionView[],
): Promise<DecisionView[]> => {
  const byVersion = new Map<string, string[]>();
  const shown: DecisionView[] = [];
  for (const decision of decisions) {
    const { model, version, snapshots } = decision;
    const id = `${model} ${version}`;
    if (snapshots && !byVersion.has(id))
      byVersion.set(
        id,
        await (await deps.features()).unreadable(await loadArtefact(deps.db, model, version)),
      );
    const hidden = (snapshots && byVersion.get(id)) || [];
    shown.push(hidden.length === 0 ? decision : without(decision, hidden));
  }
  return shown;
};

/**
 * The CPF of an application's customer. Undefined if there is no customer, the model identifies customers by
 * CNPJ, or the key is not a valid CPF.
 */
export const cpfOfCustomer = ({ features }: Artefact, { customer }: Application): string | undefined =>
  customer === undefined || features?.[0]?.keyType === 'cnpj' ? undefined : readDocument(customer, 'cpf');
