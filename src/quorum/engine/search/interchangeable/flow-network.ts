/**
 * For each class of interchangeable people, the classes whose people may not sign together with its people.
 */
export type Conflicts = readonly (readonly number[])[];

/**
 * A set of people, as the number taken from each class of interchangeable people. These are plain arrays,
 * because typed arrays of this size are allocated off-heap, and a search creates hundreds of thousands.
 */
export type Counts = number[];

/** A work budget, counted in edge visits rather than time, so that every machine gives the same result. */
export type Steps = { left: number };

/**
 * A flow network that models which classes of interchangeable people can fill which requirements (slots) of
 * one alternative. Classes that may not sign together share a node: at most one of them can be in a signer
 * set, so the node's capacity is the size of its largest class. This bound proves for many hard cases that no
 * signer set exists.
 */
export type Network = {
  readonly need: Int32Array;
  readonly total: number;
  readonly distinct: boolean;
  /**
   * The edges of requirement (slot) `s` are those from `start[s]` to `start[s + 1]`. Each leads to a class of
   * people who can fill it.
   */
  readonly start: Int32Array;
  readonly edgeClass: Int32Array;
  readonly edgeSlot: Int32Array;
  readonly nodeOf: Int32Array;
  /** Edges of node `n` are `nodeEdges` from `nodeStart[n]` to `nodeStart[n + 1]`. */
  readonly nodeStart: Int32Array;
  readonly nodeEdges: Int32Array;
  /**
   * Whether every class of people has its own flow node, so that a node's capacity is simply the number of
   * people in its class.
   */
  readonly isExact: boolean;
  /** The classes of people that can fill at least one requirement, and so have an edge. */
  readonly classes: readonly number[];
  /**
   * Whether no class of people counts towards two requirements (slots), so that counting suffices and no flow
   * is needed.
   */
  readonly disjoint: boolean;
  readonly scratch: Scratch;
};

/**
 * Scratch buffers for computing flows. All alternatives share one set, since separate buffers would dominate
 * memory. A flow is therefore valid only until the next one is computed, for any alternative.
 */
export type Scratch = {
  flow: Int32Array;
  used: Int32Array;
  capacity: Counts;
  queue: Int32Array;
  cameBy: Int32Array;
  tookFrom: Int32Array;
  seenNode: Uint8Array;
  /**
   * Maps each class of people to a flow node of its own. Used by networks in which no two people are barred
   * from signing together.
   */
  readonly apart: Int32Array;
};

const eachApart = (classes: number): Int32Array => Int32Array.from({ length: classes }, (_, own) => own);

export const newScratch = (classes: number): Scratch => ({
  flow: new Int32Array(0),
  used: new Int32Array(classes),
  capacity: new Array(classes).fill(0),
  queue: new Int32Array(0),
  cameBy: new Int32Array(0),
  tookFrom: new Int32Array(0),
  seenNode: new Uint8Array(classes),
  apart: eachApart(classes),
});

/** Reallocates the scratch buffers that are too small. */
const ensureCapacity = (scratch: Scratch, edges: number, slots: number): void => {
  if (scratch.flow.length < edges) scratch.flow = new Int32Array(edges);
  if (scratch.queue.length >= slots) return;
  scratch.queue = new Int32Array(slots);
  scratch.cameBy = new Int32Array(slots);
  scratch.tookFrom = new Int32Array(slots);
};

export type ClassSlot = { readonly need: number; readonly classes: readonly number[] };

export const newNetwork = (
  classes: number,
  slots: readonly ClassSlot[],
  conflicts: Conflicts | undefined,
  distinct: boolean,
  scratch: Scratch,
): Network => {
  const nodeOf = conflicts ? cliques(classes, conflicts) : scratch.apart;
  const edges = slots.reduce((sum, slot) => sum + slot.classes.length, 0);
  const start = new Int32Array(slots.length + 1);
  const edgeClass = new Int32Array(edges);
  const edgeSlot = new Int32Array(edges);
  let edge = 0;
  slots.forEach((slot, index) => {
    // Orders people with few conflicts first, so that the first flow found often has no two people who may
    // not sign together.
    const degree = (own: number): number => conflicts?.[own]?.length ?? 0;
    const ordered = [...slot.classes].sort((a, b) => degree(a) - degree(b) || a - b);
    for (const own of ordered) {
      edgeClass[edge] = own;
      edgeSlot[edge] = index;
      edge += 1;
    }
    start[index + 1] = edge;
  });
  const { nodeStart, nodeEdges } = edgesByNode(classes, edgeClass, nodeOf);
  ensureCapacity(scratch, edges, slots.length);
  return {
    need: Int32Array.from(slots.map(({ need }) => need)),
    total: slots.reduce((sum, { need }) => sum + need, 0),
    distinct,
    start,
    edgeClass,
    edgeSlot,
    nodeOf,
    nodeStart,
    nodeEdges,
    isExact: conflicts === undefined,
    classes: [...new Set(edgeClass)].sort((a, b) => a - b),
    disjoint: isDisjoint(edgeSlot, nodeStart, nodeEdges),
    scratch,
  };
};

const edgesByNode = (
  nodes: number,
  edgeClass: Int32Array,
  nodeOf: Int32Array,
): { nodeStart: Int32Array; nodeEdges: Int32Array } => {
  const nodeStart = new Int32Array(nodes + 1);
  const nodeAt = (edge: number): number => nodeOf[edgeClass[edge] ?? 0] ?? 0;
  for (let edge = 0; edge < edgeClass.length; edge++) {
    const after = nodeAt(edge) + 1;
    nodeStart[after] = (nodeStart[after] ?? 0) + 1;
  }
  for (let node = 0; node < nodes; node++) {
    nodeStart[node + 1] = (nodeStart[node + 1] ?? 0) + (nodeStart[node] ?? 0);
  }
  const next = nodeStart.slice();
  const nodeEdges = new Int32Array(edgeClass.length);
  for (let edge = 0; edge < edgeClass.length; edge++) {
    const node = nodeAt(edge);
    const at = next[node] ?? 0;
    nodeEdges[at] = edge;
    next[node] = at + 1;
  }
  return { nodeStart, nodeEdges };
};

const isDisjoint = (edgeSlot: Int32Array, nodeStart: Int32Array, nodeEdges: Int32Array): boolean => {
  for (let node = 0; node + 1 < nodeStart.length; node++) {
    const [from, to] = [nodeStart[node] ?? 0, nodeStart[node + 1] ?? 0];
    const slot = edgeSlot[nodeEdges[from] ?? 0];
    for (let at = from + 1; at < to; at++) if (edgeSlot[nodeEdges[at] ?? 0] !== slot) return false;
  }
  return true;
};

/**
 * Greedily partitions the classes of people into cliques in which no two classes may sign together, starting
 * with the classes that are barred with the most others.
 */
const cliques = (classes: number, conflicts: Conflicts): Int32Array => {
  const nodeOf = eachApart(classes);
  const degree = (own: number): number => conflicts[own]?.length ?? 0;
  const byDegree = [...nodeOf].filter((own) => degree(own) > 0);
  byDegree.sort((a, b) => degree(b) - degree(a) || a - b);
  const size = new Int32Array(classes);
  const linked = new Int32Array(classes);
  for (const own of byDegree) {
    // A class of people can join a clique only if it is barred from signing together with every class already
    // in that clique.
    linked.fill(0);
    let joined = own;
    const others: readonly number[] = conflicts[own] ?? [];
    for (const other of others) {
      const clique: number = nodeOf[other] ?? 0;
      linked[clique] = (linked[clique] ?? 0) + 1;
      const isLarger = (size[clique] ?? 0) > (size[joined] ?? 0);
      if (isLarger && linked[clique] === size[clique]) joined = clique;
    }
    nodeOf[own] = joined;
    size[joined] = (size[joined] ?? 0) + 1;
  }
  return nodeOf;
};

/**
 * Whether the people in `counts` can fill every requirement (slot), counting only the largest of the classes
 * of people that share a flow node because they may not sign together. Exact if there are no `notTogether`
 * pairs.
 */
export const canFill = (network: Network, counts: Counts, steps: Steps): boolean => {
  const { need, distinct, disjoint } = network;
  const capacity = capacities(network, counts, steps);
  if (!distinct || disjoint) {
    for (let slot = 0; slot < need.length; slot++) {
      if (countSlot(network, counts, slot, steps) < (need[slot] ?? 0)) return false;
    }
    return true;
  }
  clearFlow(network);
  for (let slot = 0; slot < need.length; slot++) {
    let open = (need[slot] ?? 0) - takeSpare(network, counts, capacity, slot, need[slot] ?? 0, steps);
    for (; open > 0; open--) if (!augment(network, counts, capacity, slot, steps)) return false;
  }
  return true;
};

/**
 * Returns how many of an alternative's required signatures the people in `counts` can supply, if each person
 * counts only once.
 */
export const countFilled = (network: Network, counts: Counts, steps: Steps): number => {
  const { need, disjoint } = network;
  const capacity = capacities(network, counts, steps);
  let filled = 0;
  if (disjoint) {
    for (let slot = 0; slot < need.length; slot++) {
      filled += Math.min(need[slot] ?? 0, countSlot(network, counts, slot, steps));
    }
    return filled;
  }
  clearFlow(network);
  for (let slot = 0; slot < need.length; slot++) {
    let open = (need[slot] ?? 0) - takeSpare(network, counts, capacity, slot, need[slot] ?? 0, steps);
    while (open > 0 && augment(network, counts, capacity, slot, steps)) open -= 1;
    filled += (need[slot] ?? 0) - open;
  }
  return filled;
};

/**
 * The largest number of signers that any single requirement (slot) still lacks: a lower bound on how many
 * people must be added.
 */
export const maxShortfall = ({ need, start, edgeClass }: Network, counts: Counts): number => {
  let max = 0;
  for (let slot = 0; slot < need.length; slot++) {
    let missing = need[slot] ?? 0;
    const to = start[slot + 1] ?? 0;
    for (let edge = start[slot] ?? 0; edge < to; edge++) missing -= counts[edgeClass[edge] ?? 0] ?? 0;
    max = Math.max(max, missing);
  }
  return max;
};

/**
 * Returns how many people of each class the last successful `canFill` assigned to requirements, for an
 * alternative in which each person counts only once.
 */
export const filledBy = ({ edgeClass, scratch }: Network, classes: number): Counts => {
  const taken: Counts = new Array(classes).fill(0);
  for (let edge = 0; edge < edgeClass.length; edge++) {
    const own = edgeClass[edge] ?? 0;
    taken[own] = (taken[own] ?? 0) + (scratch.flow[edge] ?? 0);
  }
  return taken;
};

/**
 * Returns the fewest absent signers that would leave one of an alternative's requirements (slots) unfilled,
 * given that the people in `counts` fill them all. It measures how many extra people could be assigned to
 * each slot; by Hall's condition, the smallest such surplus is that of the tightest set of slots. Returns
 * undefined if the step budget and the `overdraft` extra steps are used up.
 */
export const fewestToBreak = (
  network: Network,
  counts: Counts,
  steps: Steps,
  overdraft: number,
): number | undefined => {
  const { need, distinct, disjoint } = network;
  let fewest = Number.POSITIVE_INFINITY;
  if (!distinct || disjoint) {
    for (let slot = 0; slot < need.length; slot++) {
      fewest = Math.min(fewest, countSlot(network, counts, slot, steps) - (need[slot] ?? 0) + 1);
    }
    return fewest;
  }
  if (!canFill(network, counts, steps)) return 0;
  const { flow, used } = network.scratch;
  const capacity = capacities(network, counts, steps);
  const edges = network.edgeClass.length;
  const [keptFlow, keptUsed] = [flow.slice(0, edges), used.slice()];
  for (let slot = 0; slot < need.length; slot++) {
    let spare = takeSpare(network, counts, capacity, slot, fewest, steps);
    while (spare + 1 < fewest && augment(network, counts, capacity, slot, steps)) spare += 1;
    if (steps.left < -overdraft) return undefined;
    fewest = Math.min(fewest, spare + 1);
    flow.set(keptFlow);
    used.set(keptUsed);
    steps.left -= edges + used.length;
  }
  return fewest;
};

/**
 * Returns each flow node's capacity. The classes of people that share a node may not sign together, so its
 * capacity is the size of the largest.
 */
const capacities = (network: Network, counts: Counts, steps: Steps): Counts => {
  const { classes, nodeOf, scratch, isExact } = network;
  const { capacity } = scratch;
  if (isExact) return counts;
  steps.left -= classes.length;
  for (const own of classes) capacity[nodeOf[own] ?? 0] = 0;
  for (const own of classes) {
    const node = nodeOf[own] ?? 0;
    capacity[node] = Math.max(capacity[node] ?? 0, counts[own] ?? 0);
  }
  return capacity;
};

const clearFlow = ({ edgeClass, scratch }: Network): void => {
  scratch.flow.fill(0, 0, edgeClass.length);
  scratch.used.fill(0);
};

/**
 * Counts the people who can meet one requirement (slot) of a rule. Among classes of people who may not sign
 * together, only the largest class counts.
 */
const countSlot = (network: Network, counts: Counts, slot: number, steps: Steps): number => {
  const { start, edgeClass, nodeOf, scratch } = network;
  const { used } = scratch;
  const [from, to] = [start[slot] ?? 0, start[slot + 1] ?? 0];
  steps.left -= to - from;
  let sum = 0;
  for (let edge = from; edge < to; edge++) used[nodeOf[edgeClass[edge] ?? 0] ?? 0] = 0;
  for (let edge = from; edge < to; edge++) {
    const own = edgeClass[edge] ?? 0;
    const node = nodeOf[own] ?? 0;
    const more = (counts[own] ?? 0) - (used[node] ?? 0);
    if (more <= 0) continue;
    sum += more;
    used[node] = (used[node] ?? 0) + more;
  }
  return sum;
};

/**
 * Assigns up to `max` unassigned people to one requirement (slot) of an alternative, and returns how many
 * were assigned.
 */
const takeSpare = (
  network: Network,
  counts: Counts,
  capacity: Counts,
  slot: number,
  max: number,
  steps: Steps,
): number => {
  const { start, edgeClass, nodeOf, scratch } = network;
  const { used, flow } = scratch;
  let taken = 0;
  const to = start[slot + 1] ?? 0;
  for (let edge = start[slot] ?? 0; edge < to && taken < max; edge++) {
    steps.left -= 1;
    const own = edgeClass[edge] ?? 0;
    if (counts[own] === 0) continue;
    const node = nodeOf[own] ?? 0;
    const spare = Math.min((capacity[node] ?? 0) - (used[node] ?? 0), max - taken);
    if (spare <= 0) continue;
    used[node] = (used[node] ?? 0) + spare;
    flow[edge] = (flow[edge] ?? 0) + spare;
    taken += spare;
  }
  return taken;
};

/** Fixed step cost of one augmenting-path search. */
const AUGMENT = 20;

/**
 * Assigns one more person to a requirement (slot) along a shortest augmenting path. Returns false if there is
 * no such path.
 */
const augment = (network: Network, counts: Counts, capacity: Counts, slot: number, steps: Steps): boolean => {
  const { start, edgeClass, edgeSlot, nodeOf, nodeStart, nodeEdges, need, scratch } = network;
  const { used, flow, queue, cameBy, tookFrom, seenNode } = scratch;
  seenNode.fill(0);
  cameBy.fill(-1, 0, need.length);
  steps.left -= AUGMENT;
  queue[0] = slot;
  let end = 1;
  for (let at = 0; at < end; at++) {
    const current = queue[at] ?? 0;
    const to = start[current + 1] ?? 0;
    for (let edge = start[current] ?? 0; edge < to; edge++) {
      steps.left -= 1;
      const own = edgeClass[edge] ?? 0;
      if (counts[own] === 0) continue;
      const node = nodeOf[own] ?? 0;
      if (seenNode[node] === 1) continue;
      seenNode[node] = 1;
      if ((used[node] ?? 0) < (capacity[node] ?? 0)) {
        used[node] = (used[node] ?? 0) + 1;
        passOn(network, slot, current, edge);
        return true;
      }
      const toHeld = nodeStart[node + 1] ?? 0;
      steps.left -= toHeld - (nodeStart[node] ?? 0);
      for (let atHeld = nodeStart[node] ?? 0; atHeld < toHeld; atHeld++) {
        const held = nodeEdges[atHeld] ?? 0;
        const holder = edgeSlot[held] ?? 0;
        if ((flow[held] ?? 0) === 0 || holder === slot || cameBy[holder] !== -1) continue;
        cameBy[holder] = edge;
        tookFrom[holder] = held;
        queue[end++] = holder;
      }
    }
  }
  return false;
};

/**
 * Applies an augmenting path through requirements (slots): the last slot takes the unassigned person, and
 * each slot hands one person to the slot before it.
 */
const passOn = ({ edgeSlot, scratch }: Network, first: number, last: number, edge: number): void => {
  const { flow, cameBy, tookFrom } = scratch;
  flow[edge] = (flow[edge] ?? 0) + 1;
  let slot = last;
  while (slot !== first) {
    const given = tookFrom[slot] ?? 0;
    const taken = cameBy[slot] ?? 0;
    flow[given] = (flow[given] ?? 0) - 1;
    flow[taken] = (flow[taken] ?? 0) + 1;
    slot = edgeSlot[taken] ?? 0;
  }
};
