-- compatible
-- Ended grants to see personal columns, and deleted report schedules, stay so after a restore (docs/operations/recovery.md).

CREATE FUNCTION journal_ended_access() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.access-ended', jsonb_build_object('id', NEW.acesso_id, 'table', NEW.tabela));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER UPDATE OF situacao ON acessos_dados
  FOR EACH ROW WHEN (OLD.situacao <> 'encerrado' AND NEW.situacao = 'encerrado') EXECUTE FUNCTION journal_ended_access();

CREATE FUNCTION journal_deleted_schedule() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body) VALUES ('desk.schedule-deleted', jsonb_build_object('id', OLD.programa_id));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER DELETE ON relatorios_programados FOR EACH ROW EXECUTE FUNCTION journal_deleted_schedule();
