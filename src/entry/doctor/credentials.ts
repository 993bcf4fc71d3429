import type { Connections } from '../../platform/connections/connections.ts';
import type {
  HttpConnection,
  KafkaConnection,
  Secret,
  SmtpConnection,
  WebhookReceiver,
} from '../../platform/connections/definition.ts';
import { secretValue, tlsOptionsOf } from '../../platform/connections/secrets.ts';
import { signersOf } from '../../platform/messaging/webhooks.ts';
import { messageOf } from '../../shared/errors.ts';
import { type Finding, fail, ok } from './finding.ts';

type Connection = Partial<Pick<HttpConnection, 'headers'> & Pick<WebhookReceiver, 'signingSecrets'>> &
  (
    | Pick<HttpConnection, 'auth' | 'tls'>
    | Pick<SmtpConnection, 'auth' | 'tls'>
    | Pick<KafkaConnection, 'auth' | 'tls'>
  );

const secretsOf = ({ auth, headers = {} }: Connection): Secret[] => {
  const fields: Partial<
    Record<'type' | 'token' | 'username' | 'password' | 'clientId' | 'clientSecret', Secret | undefined>
  > = auth ?? {};
  const { token, username, password, clientId, clientSecret } = fields;
  return [token, username, password, clientId, clientSecret, ...Object.values(headers)].flatMap(
    (secret) => secret ?? [],
  );
};

const problemsOf = (connection: Connection): string[] => {
  const { tls, signingSecrets } = connection;
  const readers = [
    ...secretsOf(connection).map((secret) => () => secretValue(secret)),
    () => typeof tls === 'object' && tlsOptionsOf(tls),
    () => signersOf({ signingSecrets }),
  ];
  return readers.flatMap((read) => {
    try {
      read();
      return [];
    } catch (error) {
      return [messageOf(error)];
    }
  });
};

/**
 * Reads every secret and certificate that the connections refer to. Otherwise a missing one would be noticed
 * only on first use.
 */
export const checkCredentials = (connections: Connections): Finding => {
  const { servicenow, smtp, signatures, ...sections } = connections;
  const named: Record<string, Connection | undefined> = {
    servicenow,
    smtp,
    'signatures.timestamps': signatures.timestamps,
  };
  for (const [section, entries] of Object.entries(sections))
    for (const [name, connection] of Object.entries(entries)) named[`${section}.${name}`] = connection;
  for (const [name, { schemaRegistry }] of Object.entries(sections.kafka))
    named[`kafka.${name}.schemaRegistry`] = schemaRegistry;
  const problems = Object.entries(named).flatMap(([name, connection]) =>
    connection ? problemsOf(connection).map((problem) => `${name}: ${problem}`) : [],
  );
  return problems.length === 0
    ? ok('valid')
    : fail(
        problems.join('; '),
        "Run the check with the deployment's variables and files. See docs/operations/connections.md.",
      );
};
