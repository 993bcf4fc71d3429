# The format is in src/platform/privacy/catalogue.ts.
- name: consorcio
  purpose: Show consórcio quotas and simulate their instalments, if a consórcio database is configured
  people: Members of a consórcio, by CPF in their record
  ground: Performance of a contract (LGPD, art. 7, V). Lastro only reads this database; erase the person in the system that owns it
  retention: That of the consórcio administrator
  pt:
    name: Consórcio
    purpose: Mostrar cotas de consórcio e simular parcelas
    people: Consorciados
    ground: Execução de contrato (LGPD, art. 7º, V). Os dados ficam no sistema do consórcio e são apenas lidos
    retention: O da administradora do consórcio
  external:
    consorcio.consorciado: documento nome email renda nascidoem
