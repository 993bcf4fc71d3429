/** The kind of database that a URL names, or undefined if it is no database's URL. */
export const databaseKind = (url: string): 'postgres' | 'mysql' | undefined => {
  if (/^postgres(ql)?:\/\//.test(url)) return 'postgres';
  return /^(mysql|mariadb):\/\//.test(url) ? 'mysql' : undefined;
};

/** A database's address without credentials and parameters, for messages and run records. */
export const databaseAddress = (url: string): string => {
  const { host = '', pathname = '' } = URL.parse(url) ?? {};
  return `${databaseKind(url)}://${host}${pathname}`;
};
