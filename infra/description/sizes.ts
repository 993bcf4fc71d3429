export type TaskSize = {
  readonly min_tasks: number;
  readonly max_tasks: number;
  /** ECS CPU units: 1024 is one vCPU. */
  readonly cpu: number;
  /** In MiB. */
  readonly memory: number;
};

export type Size = {
  /** With fewer than one for each availability zone, the loss of one zone can cut the others off from the internet. */
  readonly nat_gateways: number;
  readonly api: TaskSize;
  readonly worker: TaskSize;
  /** Aurora capacity units (2 GiB of memory each) of each of the two instances. */
  readonly database: { readonly min_acu: number; readonly max_acu: number };
  readonly cache_node_type: string;
};

/** The presets of the module's variable `size`. `node infra/costs.ts` prints the cost of each. */
export const sizes = {
  small: {
    nat_gateways: 1,
    api: { min_tasks: 2, max_tasks: 4, cpu: 512, memory: 2048 },
    worker: { min_tasks: 1, max_tasks: 2, cpu: 1024, memory: 4096 },
    database: { min_acu: 0.5, max_acu: 4 },
    cache_node_type: 'cache.t4g.micro',
  },
  medium: {
    nat_gateways: 3,
    api: { min_tasks: 3, max_tasks: 12, cpu: 1024, memory: 2048 },
    worker: { min_tasks: 2, max_tasks: 8, cpu: 2048, memory: 8192 },
    database: { min_acu: 2, max_acu: 16 },
    cache_node_type: 'cache.t4g.small',
  },
  large: {
    nat_gateways: 3,
    api: { min_tasks: 6, max_tasks: 40, cpu: 2048, memory: 4096 },
    worker: { min_tasks: 6, max_tasks: 30, cpu: 4096, memory: 16384 },
    database: { min_acu: 16, max_acu: 128 },
    cache_node_type: 'cache.m6g.large',
  },
} as const satisfies Record<string, Size>;
