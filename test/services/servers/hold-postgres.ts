import { startEmbeddedPostgres } from '../../../src/platform/postgres/embedded.ts';

// Runs the embedded PostgreSQL until SIGTERM, in the `LASTRO_HOME` folder given as the first argument. Prints
// one JSON line when it is ready, or prints the error and exits with 1.
const home = process.argv[2] ?? '';
try {
  const server = await startEmbeddedPostgres({ home, durable: false });
  process.once('SIGTERM', () => void server.stop().then(() => process.exit(0)));
  process.stdout.write(`${JSON.stringify({ url: server.url, reused: server.reused })}\n`);
  setInterval(() => {}, 60_000);
} catch (error) {
  process.stdout.write(
    `${JSON.stringify({ error: error instanceof Error ? error.message : String(error) })}\n`,
  );
  process.exit(1);
}
