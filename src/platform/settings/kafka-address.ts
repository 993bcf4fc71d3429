/** Kafka brokers that a setting names: by their addresses, or as an entry of the connections file. */
export type KafkaAddress =
  | {
      /** Broker addresses as `host:port`. */
      readonly brokers: readonly string[];
      readonly tls?: boolean;
      /** Credentials for SASL/SCRAM-SHA-512 authentication. */
      readonly login?: { readonly username: string; readonly password: string };
    }
  | { readonly connection: string };

const inline =
  /^kafka(?<tls>\+ssl)?:\/\/(?:(?<username>[^:@/]+):(?<password>[^@/]+)@)?(?<brokers>[^\s,:/@]+:\d+(?:,[^\s,:/@]+:\d+)*)$/;

/** Reads `kafka://host:port,…`, `kafka+ssl://user:password@host:port,…` or `kafka:NAME`; undefined for anything else. */
export const parseKafkaAddress = (text: string): KafkaAddress | undefined => {
  const connection = /^kafka:([a-z][\w-]*)$/.exec(text)?.[1];
  if (connection !== undefined) return { connection };
  const { tls, username, password, brokers } = inline.exec(text)?.groups ?? {};
  if (brokers === undefined) return undefined;
  const address = { brokers: brokers.split(','), tls: tls !== undefined };
  if (username === undefined || password === undefined) return address;
  try {
    return {
      ...address,
      login: { username: decodeURIComponent(username), password: decodeURIComponent(password) },
    };
  } catch {
    return undefined;
  }
};
