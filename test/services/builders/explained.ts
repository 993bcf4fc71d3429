import pg from 'pg';

export type ExplainedPool = { pool: pg.Pool; plans: () => string[]; close: () => Promise<void> };

/**
 * Opens a pool that captures every statement's plan with `auto_explain`, so that tests inspect the product's
 * real statements and parameters.
 */
export const explainedPool = (url: string, settings: readonly string[] = []): ExplainedPool => {
  const plans: string[] = [];
  const pool = new pg.Pool({
    connectionString: url,
    max: 2,
    options: [
      '-c session_preload_libraries=auto_explain',
      '-c auto_explain.log_min_duration=0',
      '-c auto_explain.log_format=text',
      '-c client_min_messages=log',
      ...settings.map((setting) => `-c ${setting}`),
    ].join(' '),
  });
  pool.on('connect', (client) => {
    client.on('notice', ({ message }) => {
      if (message?.includes('plan:')) plans.push(message);
    });
  });
  return { pool, plans: () => plans.splice(0), close: () => pool.end() };
};
