import { z } from 'zod';
import { signingHosts, signingUrl } from '../shared/signing-url.ts';
import type { Channel } from './channel.ts';
import type { Call, PartnerResult, PartyType } from './contract.ts';
import { decimalCents } from './money.ts';

const days = z.int().min(0).max(36_500);
const signingSeconds = z
  .int()
  .min(1)
  .max(36_500 * 86_400);
const partyTypes = { pessoa_juridica: 'company', pessoa_fisica: 'person' } as const;
const partyType = z
  .enum(['pessoa_juridica', 'pessoa_fisica'])
  .transform((name): PartyType => partyTypes[name]);

/**
 * Response schema of the parameters service (parametrizador). Its amount limits are inclusive, like Lastro's.
 */
export const areaSchema = z
  .object({
    area_id: z.string().min(1),
    sigla_area: z.string(),
    nome_area: z.string(),
    centro_custo: z.string(),
    ativa: z.boolean(),
    produto: z.string().nullable().default(null),
    plataformas: z.array(z.string()),
    meios_assinatura: z.array(z.string()),
    tipos_requisitante: z.array(partyType),
    poderes: z.array(
      z.object({
        poder: z.string().min(1),
        consulta_poderes: z.boolean(),
        // Default to fiança (surety), which has stricter requirements than the other kind of guarantee, aval.
        garantia: z.enum(['fianca', 'aval']).default('fianca'),
      }),
    ),
    poder_garantidor: z.string().min(1).nullish(),
    garante_divida_propria: z.boolean().nullish(),
    valor: z.object({
      obrigatorio: z.boolean(),
      minimo: decimalCents.nullable().default(null),
      maximo: decimalCents.nullable().default(null),
    }),
    garantidores: z.object({ minimo: z.int().min(0), maximo: z.int().min(0) }),
    maximo_representantes: z.int().min(1),
    idade_maxima_evidencia_segundos: z.int().min(0).default(0),
    limite_indeterminado_segundos: z.int().min(1),
    prazo_assinatura_segundos: signingSeconds.nullish(),
    prazo_maximo_assinatura_segundos: signingSeconds.nullish(),
    acompanha_assinaturas: z.boolean().nullish(),
    exige_dados_civis: z.boolean().nullish(),
    aguarda_alteracoes_pendentes: z.boolean().nullish(),
    retencao_rascunho_dias: days,
    retencao_evidencia_dias: days,
    url_assinatura: signingUrl.nullish(),
    hosts_assinatura: signingHosts.nullish(),
    permite_callback: z.boolean(),
    notifica_participantes: z.boolean(),
    email_recusas: z.email().nullish(),
  })
  .transform((area) => ({
    areaId: area.area_id,
    sigla: area.sigla_area,
    name: area.nome_area,
    costCentre: area.centro_custo,
    active: area.ativa,
    /**
     * The banking product of this department (area), sent as `act.product` in quorum requests because a
     * signing rule may be limited to certain products. Null if the department has no specific product.
     */
    product: area.produto,
    platforms: area.plataformas,
    signatureMethods: area.meios_assinatura,
    requesterTypes: area.tipos_requisitante,
    /**
     * The signing powers that the bank department (area) may use. If `consultsPowers` is false, the order
     * request itself declares the representatives and signing rules. `guarantee` is the kind of guarantee
     * that guarantors give.
     */
    powers: area.poderes.map(({ poder, consulta_poderes, garantia }) => ({
      power: poder,
      consultsPowers: consulta_poderes,
      guarantee: garantia,
    })),
    /** The signing power needed to sign for a company that acts as guarantor. Default: `sign_guarantee`. */
    ...(area.poder_garantidor ? { guarantorPower: area.poder_garantidor } : {}),
    /** An order for a mortgage secures the requester's own debt, unless it says otherwise. */
    ...(area.garante_divida_propria ? { securesOwnDebt: true } : {}),
    /**
     * Amount limits, both inclusive; null means no limit. If `required`, an order without an amount is
     * rejected.
     */
    amount: {
      required: area.valor.obrigatorio,
      minCents: area.valor.minimo,
      maxCents: area.valor.maximo,
    },
    guarantors: { min: area.garantidores.minimo, max: area.garantidores.maximo },
    /** Maximum number of representatives that one request may declare. */
    maxRepresentatives: area.maximo_representantes,
    /**
     * Maximum age of the facts that grant a quorum: powers, operators, civil records and these parameters. With 0,
     * they are read in the attempt that decides.
     */
    evidenceMaxAgeSeconds: area.idade_maxima_evidencia_segundos,
    /** How long an order may wait for a quorum decision before it fails with the reason `undetermined`. */
    undeterminedLimitSeconds: area.limite_indeterminado_segundos,
    /** How long an order with quorum may await signatures before it expires; absent: it never expires. */
    ...(area.prazo_assinatura_segundos ? { signingLimitSeconds: area.prazo_assinatura_segundos } : {}),
    /** The limit of an order's own or extended deadline; absent: `signingLimitSeconds`. */
    ...(area.prazo_maximo_assinatura_segundos
      ? { maxSigningLimitSeconds: area.prazo_maximo_assinatura_segundos }
      : {}),
    /** Whether a signature is `unconfirmed` while a proposed change would take its signer's power. */
    ...(area.aguarda_alteracoes_pendentes ? { awaitPendingChanges: true } : {}),
    /** If false, an order ends at its decision, and another system collects the signatures. */
    ...(area.acompanha_assinaturas === false ? { tracksSignatures: false } : {}),
    /** If false, an individual's missing civil data needs no review. What is reported still counts. */
    ...(area.exige_dados_civis === false ? { requiresCivilRecords: false } : {}),
    draftRetentionDays: area.retencao_rascunho_dias,
    /** Legal retention period for the evidence of decided orders. */
    evidenceRetentionDays: area.retencao_evidencia_dias,
    /** Where signers sign, unless the order says otherwise. */
    ...(area.url_assinatura ? { signingUrl: area.url_assinatura } : {}),
    /** Other hosts that an order's `signingUrl` may name. */
    ...(area.hosts_assinatura ? { signingHosts: area.hosts_assinatura } : {}),
    callbackAllowed: area.permite_callback,
    notifyParticipants: area.notifica_participantes,
    /** E-mail address at which the bank department (area) is notified of refused orders, or null for none. */
    refusalEmail: area.email_recusas ?? null,
  }));

/** The settings and legal limits that apply to the orders of one bank department (area). */
export type AreaParameters = z.output<typeof areaSchema>;

/** @throws Error if the parameters contradict each other */
export const assertConsistentArea = (area: AreaParameters): void => {
  const hasDeadline = (area.signingLimitSeconds ?? area.maxSigningLimitSeconds) !== undefined;
  if (area.tracksSignatures === false && hasDeadline) {
    throw new Error('an area that does not track signatures cannot have a signing deadline');
  }
};

/** Fetches the parameters of one bank department (area); null if the parameters service does not know it. */
export const fetchParameters = (
  channel: Channel,
  areaId: string,
  call: Call,
): Promise<PartnerResult<AreaParameters | null>> =>
  channel.ask(
    'area',
    {
      method: 'GET',
      path: `/parametrizador/v1/areas/${encodeURIComponent(areaId)}`,
      notFound: 'AREA_NAO_ENCONTRADA',
    },
    call,
    ({ found, json }) => {
      if (!found) return null;
      const area = areaSchema.parse(json);
      if (area.areaId !== areaId)
        throw new Error('the response is for a different area than the one requested');
      assertConsistentArea(area);
      return area;
    },
  );
