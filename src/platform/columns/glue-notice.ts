import { defineNotice, type Notice } from '../../shared/notice.ts';

const uuidInGlueNotice = defineNotice({
  code: 'platform.uuid_in_glue',
  harmlessBecause: 'The values are stored unchanged, and an engine that cannot read the type fails.',
  message: ({ names, remedy }: { names: readonly string[]; remedy: string }) =>
    `Athena may not read the type uuid (${names.join(', ')}); to store text, ${remedy}`,
});

/** Warns about `uuid` columns in a Glue catalog, because Athena's manual does not list that type as supported. */
export const uuidNotices = (
  columns: readonly { readonly name: string; readonly type: unknown }[],
  remedy: string,
): Notice[] => {
  const names = columns.filter(({ type }) => type === 'uuid').map(({ name }) => name);
  return names.length === 0 ? [] : [uuidInGlueNotice({ names, remedy })];
};
