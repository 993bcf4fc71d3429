import { Notice } from '../../parts/notice.tsx';

/** Says how to get access to a table. Like the API, it does not tell a closed table from one that does not exist. */
export const ClosedTable = ({ table }: { table: string }) => (
  <Notice tone="off" title="Esta tabela não está entre as que você pode ler">
    <p>
      Uma tabela nova só é lida por administradores, até ser aberta a uma área ou a todos. Peça a quem
      administra o Lastro a leitura de <code>{table}</code>.
    </p>
  </Notice>
);
