import { existsSync, readlinkSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { basename } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { decideBody, decideText, explainDecision } from './decision-responses.ts';
import type { ThreadReply, ThreadRequest } from './decision-threads.ts';

// Worker thread of `openDecisions`, which handles requests sequentially.

// Lowers this thread's priority (Linux has one per thread), so that request handling comes first if CPUs are
// scarce. The thread then gets a third of the CPU share of a normal one.
const self = '/proc/thread-self';
if (existsSync(self)) {
  const thread = Number(basename(readlinkSync(self)));
  setPriority(thread, Math.min(19, getPriority(thread) + 5));
}

parentPort?.on('message', (all: ThreadRequest) => {
  for (const request of all) parentPort?.postMessage(answer(request));
});

const answer = (request: ThreadRequest[number]): ThreadReply => {
  try {
    if (typeof request === 'string') return { answer: decideText(request) };
    return { answer: request instanceof Uint8Array ? decideBody(request) : explainDecision(request) };
  } catch (error) {
    return { failure: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  }
};

parentPort?.postMessage('ready');
