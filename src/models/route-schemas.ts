import { z } from 'zod';
import { operationsOf } from '../platform/http/operation.ts';
import { storableText } from '../platform/http/text-schema.ts';

// What the routes of models and of decisions share.

export const operation = operationsOf('credit models');

export const modelParams = z.object({ model: storableText(61) });

/** A reason, request or answer that a person writes. */
export const words = storableText(2_000).trim().min(1);
