/** How long a request that searches the whole lake may stay silent. A load balancer must wait longer. */
export const searchTimeoutMs = 15 * 60_000;

/**
 * Idle connections are kept longer than the load balancer keeps them: if it reuses a connection that this server is just
 * closing, the client gets 502.
 */
export const keepAliveTimeoutMs = searchTimeoutMs + 20_000;
