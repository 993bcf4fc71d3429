import { z } from 'zod';
import type { Channel } from './channel.ts';
import type { Call, PartnerResult } from './contract.ts';

const entry = { ativo: z.boolean().default(true) };
const key = z.string().min(1);

/** Response schema of the reference data (the valid keys). Field names follow the bank's data models. */
export const referenceDataSchema = z
  .object({
    plataformas: z.array(
      z.object({
        ...entry,
        plataforma_id: key,
        nome_plataforma: z.string(),
        tipo_plataforma: z.string(),
        exige_cadastro_unico: z.boolean(),
      }),
    ),
    meios_assinatura: z.array(z.object({ ...entry, meio_assinatura_id: key, tipo_assinatura: z.string() })),
    poderes: z.array(
      z.object({ ...entry, poder_id: key, nome_poder: z.string(), tem_valor: z.boolean().nullish() }),
    ),
  })
  .transform(({ plataformas, meios_assinatura, poderes }) => ({
    platforms: plataformas
      .filter(({ ativo }) => ativo)
      .map((platform) => ({
        key: platform.plataforma_id,
        name: platform.nome_plataforma,
        kind: platform.tipo_plataforma,
        /**
         * Whether signers on this platform must be active online banking (bankline) operators with access to
         * an account.
         */
        requiresRegistry: platform.exige_cadastro_unico,
      })),
    signatureMethods: meios_assinatura
      .filter(({ ativo }) => ativo)
      .map((method) => ({ key: method.meio_assinatura_id, name: method.tipo_assinatura })),
    powers: poderes
      .filter(({ ativo }) => ativo)
      .map((power) => ({
        key: power.poder_id,
        name: power.nome_poder,
        /**
         * Set if the power always involves an amount, so that an order cannot bypass an amount limit by
         * omitting its amount.
         */
        ...(power.tem_valor ? { hasAmount: true } : {}),
      })),
  }));

/**
 * The keys and names of the valid platforms, signature methods and powers. Only active entries are listed.
 */
export type ReferenceData = z.output<typeof referenceDataSchema>;

/** Fetches all reference data at once: it is small and rarely changes. */
export const fetchReferenceData = (channel: Channel, call: Call): Promise<PartnerResult<ReferenceData>> =>
  channel.ask('all', { method: 'GET', path: '/dominios/v1/dominios' }, call, ({ json }) =>
    referenceDataSchema.parse(json),
  );
