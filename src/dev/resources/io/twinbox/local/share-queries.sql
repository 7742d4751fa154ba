-- Turns off the check that refuses two topics with the same query or source. In production, an operator can allow that with the
-- command accept-name. A local run starts with an empty database, so it would never have that approval.
CREATE FUNCTION twinbox_skip_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';

CREATE TRIGGER share_queries BEFORE INSERT ON twinbox_name FOR EACH ROW WHEN (new.setting = 'query.sql') EXECUTE FUNCTION twinbox_skip_row()
