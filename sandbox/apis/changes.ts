import { z } from 'zod';

export const sandboxApis = ['sgs', 'ptax', 'ibge', 'brasilapi', 'credito', 'rates'] as const;
export type SandboxApi = (typeof sandboxApis)[number];

/**
 * An override of a source's value for one key. Null hides the value, as if unpublished or withdrawn. Keys and
 * values:
 * - `sgs`: `11/2024-01-02`, with the value as text
 * - `ptax`: `2024-01-02`, with its quotes
 * - `ibge`: a municipality's code, with its name
 * - `brasilapi`: an ISPB with its bank, or a day with its holiday
 */
export const changeSchema = z.discriminatedUnion('api', [
  z.strictObject({
    api: z.literal('sgs'),
    key: z.string().regex(/^\d+\/\d{4}-\d\d-\d\d$/),
    value: z.string().nullable(),
  }),
  z.strictObject({
    api: z.literal('ptax'),
    key: z.iso.date(),
    value: z
      .array(
        z.strictObject({
          cotacaoCompra: z.string().regex(/^\d+\.\d+$/),
          cotacaoVenda: z.string().regex(/^\d+\.\d+$/),
          dataHoraCotacao: z.string(),
        }),
      )
      .nullable(),
  }),
  z.strictObject({
    api: z.literal('ibge'),
    key: z.string().regex(/^\d{7}$/),
    value: z.string().nullable(),
  }),
  z.strictObject({
    api: z.literal('brasilapi'),
    key: z.string(),
    value: z.record(z.string(), z.unknown()).nullable(),
  }),
]);

export type Change = z.output<typeof changeSchema>;
type ValueOf<Api extends SandboxApi> = Extract<Change, { api: Api }>['value'];

export type Changes = {
  add(change: Change): Change;
  clear(): void;
  list(): Change[];
  /** Returns the override for a key, or undefined if there is none. */
  get<Api extends SandboxApi>(api: Api, key: string): ValueOf<Api> | undefined;
  of<Api extends SandboxApi>(api: Api): [key: string, value: ValueOf<Api>][];
};

/**
 * Creates the registry of overrides that tests and demos use to correct, delay or withdraw the simulated
 * APIs' data.
 */
export const createChanges = (): Changes => {
  const byKey = new Map<string, Change>();
  return {
    add: (change) => {
      byKey.set(`${change.api} ${change.key}`, change);
      return change;
    },
    clear: () => byKey.clear(),
    list: () => [...byKey.values()],
    get: <Api extends SandboxApi>(api: Api, key: string) =>
      byKey.get(`${api} ${key}`)?.value as ValueOf<Api> | undefined,
    of: <Api extends SandboxApi>(api: Api) =>
      [...byKey.values()]
        .filter((change) => change.api === api)
        .map((change): [string, ValueOf<Api>] => [change.key, change.value as ValueOf<Api>]),
  };
};
