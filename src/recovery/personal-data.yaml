# The format is in src/platform/privacy/catalogue.ts.
- name: recovery
  purpose: Restore the database
  people: Everyone in the database
  ground: Legal obligation (LGPD, art. 7, II; art. 46)
  retention: BACKUP_KEEP_DAYS
  pt:
    name: Cópias de segurança
    purpose: Restaurar o banco de dados
    people: Todas as pessoas do banco de dados
    ground: Obrigação legal (LGPD, art. 7º, II; art. 46)
    retention: BACKUP_KEEP_DAYS
  tables:
    active_region: { plain: region }
    backup_service: { plain: store error }
  store:
    - { prefix: backup/, about: "Base backups, WAL and the copies of a folder store's files", erasure: expires }
