import { currentSchema, formatTableName, recordPersonalRead } from '../lake/lake.ts';
import { columnName } from '../platform/columns/names.ts';
import type { Principal } from '../platform/http/auth.ts';
import { Problem } from '../platform/http/problem.ts';
import { type AccessDeps, type FlowKey, findTarget, mayReadWhole, tableOf } from './access.ts';
import { openQuarantines, type QuarantineDeps } from './quarantines.ts';
import type { QuarantinePage } from './schema.ts';

type Wanted = {
  readonly runId?: string | undefined;
  readonly reason?: string | undefined;
  readonly content: boolean;
  readonly limit: number;
};

/**
 * Returns a flow's quarantined rows. Whoever sees the flow learns where each row was and why it was rejected. Its
 * values go only to a token that may read the quarantine table, and that read is audited.
 * @throws Problem `forbidden` if the token asks for content that it may not read
 */
export const readQuarantine = async (
  deps: AccessDeps & QuarantineDeps & { readonly clock: () => Date },
  { principal, requestId }: { principal: Principal; requestId: string },
  flow: FlowKey,
  { runId: run, reason, content, limit }: Wanted,
): Promise<QuarantinePage> => {
  const target = await findTarget(deps.lake, flow);
  await using reader = openQuarantines(deps);
  const [quarantine] = target ? await reader.find({ table: tableOf(flow), kind: flow.kind }) : [];
  if (!target || !quarantine) return { reasons: [], mayReadContent: false, items: [] };

  const table = formatTableName(quarantine.stored.name);
  const mayReadContent = await mayReadWhole(deps, principal, quarantine.stored);
  if (content && !mayReadContent)
    throw new Problem('forbidden', `The token may not read the rows of ${table}.`);
  if (content) {
    const columns = currentSchema(quarantine.stored.metadata).fields.map(({ name }) => name);
    await recordPersonalRead(deps, { by: principal.subject, requestId })({ table, columns, clear: true });
  }

  const counts = await reader.count(quarantine, { run });
  const samples = await reader.sample(quarantine, { run, reason }, limit);
  const { fields } = currentSchema(target.metadata);

  return {
    reasons: counts
      .map((one) => ({ reason: one.reason, entries: one.entries }))
      .sort((one, other) => other.entries - one.entries),
    mayReadContent,
    items: samples.map((entry) => {
      // The name of an unexpected field comes from the source, and may itself be personal data.
      const field = fields.find(
        ({ name }) => name === entry.column || name === columnName(entry.column ?? ''),
      );
      return {
        id: entry.id,
        reason: entry.reason,
        column: field?.name ?? null,
        columnType: typeof field?.type === 'string' ? field.type : null,
        origin: entry.key,
        position: entry.position,
        runId: entry.runId,
        quarantinedAt: entry.quarantinedAt,
        message: content ? entry.message : null,
        content: content ? entry.content : null,
      };
    }),
  };
};
