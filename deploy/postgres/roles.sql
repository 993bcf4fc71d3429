-- Runs once, when PostgreSQL creates its data folder.
\getenv owner_password OWNER_PASSWORD
\getenv desk_password DESK_PASSWORD

CREATE ROLE lastro LOGIN REPLICATION PASSWORD :'owner_password';
CREATE ROLE lastro_desk LOGIN PASSWORD :'desk_password';
CREATE DATABASE lastro OWNER lastro;

-- With these rights, `lastro backup` makes orders wait until their WAL is stored.
\connect lastro
GRANT pg_monitor TO lastro;
GRANT ALTER SYSTEM ON PARAMETER synchronous_standby_names TO lastro;
GRANT EXECUTE ON FUNCTION pg_reload_conf() TO lastro;
