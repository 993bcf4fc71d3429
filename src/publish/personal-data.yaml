# The format is in src/platform/privacy/catalogue.ts.
- name: publications
  purpose: Copy chosen lake tables to a database that the bank's BI tools read
  people: Those in the published tables; personal columns are left out unless a publication names them
  ground: That of each published table
  retention: As in the lake; each refresh replaces the copy
  pt:
    name: Publicações para BI
    purpose: Copiar tabelas escolhidas da base analítica para as ferramentas de BI do banco
    people: Pessoas das tabelas publicadas; colunas pessoais só entram se a publicação as citar
    ground: A de cada tabela publicada
    retention: Como na base analítica; cada atualização substitui a cópia
  tables:
    publications: { plain: name id connection area tables personal }
    publication_copies: { plain: name address tables }
    publication_erasures: { plain: name person_id }
