/** A MySQL table with the values that drivers tend to change, and what the lake must hold for them. */

export const valuesTableSql = `
  SET sql_mode = '';
  CREATE TABLE valores (
    id bigint unsigned PRIMARY KEY, valor decimal(38,10) COMMENT 'Saldo devedor', enorme decimal(65,2), contador int unsigned,
    ativo tinyint(1), criado datetime(6), visto timestamp NULL, vence date NOT NULL, dados json,
    nome varchar(40) CHARACTER SET latin1, nota text, agencia int(4) zerofill, bits bit(3), duracao time, peso float,
    razao double, ano year
  ) COMMENT 'Valores difíceis';
  INSERT INTO valores VALUES
    (18446744073709551615, -1234567890123456789012345678.1234567891, 12.5, 4294967295, 2, '2024-03-01 22:30:00.000001',
     '2024-03-01 22:30:00', '2024-02-29', '{"a": 9007199254740993}', 'São João €', 'a,"b"\\n\\\\ 😀', 42, b'101', '-838:59:59', 1234567.5,
     0.1, 2024),
    (18446744073709551614, NULL, NULL, NULL, 0, '0000-00-00 00:00:00', '0000-00-00 00:00:00', '0000-00-00', NULL, '', NULL,
     NULL, NULL, NULL, 0.1, NULL, NULL)`;

/** Each column's type, and its values as DuckDB prints them in UTC, by ascending id. The server's zone is -03:00. */
export const expectedValues: Record<string, [type: string, ...values: (string | null)[]]> = {
  id: ['decimal(20,0)', '18446744073709551614', '18446744073709551615'],
  valor: ['decimal(38,10)', null, '-1234567890123456789012345678.1234567891'],
  enorme: ['decimal(38,9)', null, '12.500000000'],
  contador: ['long', null, '4294967295'],
  ativo: ['int', '0', '2'],
  criado: ['timestamp', null, '2024-03-01 22:30:00.000001'],
  visto: ['timestamptz', null, '2024-03-02 01:30:00+00'],
  vence: ['date', null, '2024-02-29'],
  dados: ['string', null, '{"a": 9007199254740993}'],
  nome: ['string', '', 'São João €'],
  nota: ['string', null, 'a,"b"\n\\ 😀'],
  agencia: ['long', null, '42'],
  bits: ['long', null, '5'],
  duracao: ['string', null, '-838:59:59'],
  peso: ['float', '0.1', '1234567.5'],
  razao: ['double', null, '0.1'],
  ano: ['int', null, '2024'],
};

/** A SELECT list of those columns as text. */
export const valuesAsText = Object.keys(expectedValues)
  .map(
    (name) =>
      `${name === 'visto' ? "timezone('UTC', visto)::VARCHAR || '+00'" : `${name}::VARCHAR`} AS ${name}`,
  )
  .join(', ');

export const expectedRows = [1, 2].map((at) => Object.values(expectedValues).map((column) => column[at]));
