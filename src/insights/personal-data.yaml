# The format is in src/platform/privacy/catalogue.ts.
- name: insights
  purpose: Count orders and calls to partners
  people: Nobody
  ground: None needed
  retention: No limit
  pt:
    name: Indicadores
    purpose: Contar ordens e consultas a parceiros
    people: Ninguém
    ground: Não se aplica
    retention: Sem prazo
  tables:
    envelopes_a_exportar: { plain: envelope_id }
    decisoes_a_exportar: { plain: decisao_id }
    ordens_por_dia: { plain: area_id plataforma_id meio_assinatura_id status_envelope motivo_falha }
    etapas_por_dia: { plain: area_id etapa parceiro }
    consultas_parceiros: { plain: parceiro fluxo area_id resultado }
