import { startGateway } from './gateway.ts';

/** Confluent's wire format: a zero byte, the schema's id, the payload. */
export const framed = (id: number, payload: Buffer): Buffer =>
  Buffer.concat([Buffer.from([0, 0, 0, 0, id]), payload]);

/** The read side of Confluent's "Schema Registry API Reference", behind Basic authentication (`desk`, `hush`). */
export const startSchemaRegistry = async (resources: Record<string, object>) => {
  const server = await startGateway(({ path, headers }, response) => {
    const found = { '/schemas/types': ['JSON', 'PROTOBUF', 'AVRO'], ...resources }[path];
    const [status, body] =
      headers.authorization !== `Basic ${btoa('desk:hush')}`
        ? [401, { error_code: 401, message: 'Unauthorized' }]
        : found
          ? [200, found]
          : [
              404,
              path.startsWith('/schemas/ids/')
                ? { error_code: 40403, message: 'Schema not found' }
                : { error_code: 404 },
            ];
    response
      .writeHead(status, { 'content-type': 'application/vnd.schemaregistry.v1+json' })
      .end(JSON.stringify(body));
  });
  return {
    ...server,
    connection: { url: server.url, auth: { type: 'basic', username: 'desk', password: 'hush' } } as const,
  };
};
