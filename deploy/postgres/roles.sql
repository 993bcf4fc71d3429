-- Runs once, when PostgreSQL creates its data folder.
\getenv owner_password OWNER_PASSWORD
\getenv desk_password DESK_PASSWORD

CREATE ROLE lastro LOGIN REPLICATION PASSWORD :'owner_password';
CREATE ROLE lastro_desk LOGIN PASSWORD :'desk_password';
CREATE DATABASE lastro OWNER lastro;

\connect lastro
GRANT pg_monitor TO lastro;

-- With these two rights, the API and the worker make orders wait until `lastro backup` has stored their WAL, and lift
-- that wait if it stops. The owner's commands only lift it.
GRANT ALTER SYSTEM ON PARAMETER synchronous_standby_names TO lastro, lastro_desk;
GRANT EXECUTE ON FUNCTION pg_reload_conf() TO lastro, lastro_desk;
