// Uses of the package's types that compiled against 0.10.0. This file is only compiled.
import {
  type CustomSource,
  definePipeline,
  type defineSqlModel,
  type Gold,
  type PipelineInput,
  type PipelineKit,
} from 'lastro';
import type { Order } from 'lastro/client';
import { decimalCents, z } from 'lastro/partners';

export const fromNumber = z.number().transform(String).pipe(decimalCents);
export const fromText: z.ZodType<number, string> = decimalCents;

export const logged = (input: Parameters<typeof definePipeline>[0]) => {
  console.log(input.source.kind === 'http' && input.source.base.env);
  return definePipeline(input);
};

export const wrapped: typeof definePipeline = (input: PipelineInput) => definePipeline({ ...input });

export const inBrazil = (kit: PipelineKit): PipelineKit => ({
  ...kit,
  definePipeline: (input: PipelineInput) => kit.definePipeline({ zone: 'America/Sao_Paulo', ...input }),
});

export const withTokenUrl = (kit: PipelineKit): PipelineKit => ({
  ...kit,
  definePipeline: (input) => {
    console.log(input.source.kind === 'http' && input.source.auth?.url.env);
    return kit.definePipeline(input);
  },
});

export const asList = (model: Parameters<typeof defineSqlModel>[0]): Gold[] => [model];

export class Files implements CustomSource {
  readonly kind = 'custom';
  readonly name = 'files';
  readonly urlFrom = (day: Date) => day.toISOString();
  private readonly options = { folder: 'in' };

  async read() {
    return { body: Buffer.from('[]'), address: this.options.folder, next: null };
  }
}

export const notification: Order['notifications'][number] = {
  person: null,
  template: 'signature_requested',
  channel: 'email',
  sentAt: '2026-01-01T00:00:00Z',
  status: 'sent',
  statusAt: null,
};
