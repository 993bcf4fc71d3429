# The format is in src/platform/privacy/catalogue.ts.
- name: saved queries
  purpose: Let analysts repeat and share queries and dashboards
  people: Their authors, and anyone whom a query's text or parameters name
  ground: Legitimate interest (LGPD, art. 7, IX)
  retention: Until their owner deletes them
  pt:
    name: Consultas salvas e painéis
    purpose: Permitir que analistas repitam e compartilhem consultas
    people: Seus autores, e quem o texto ou os parâmetros de uma consulta citarem
    ground: Legítimo interesse (LGPD, art. 7º, IX)
    retention: Até que o dono as exclua
  tables:
    saved_analyses: { redacted: definition, work: { kind: kind, id: id, owner: subject, json: definition }, kept: client_id subject, plain: kind id shared_with }
