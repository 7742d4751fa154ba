-- Lets topics share a query or a source. A local run begins with an empty database, so nobody could have run accept-name for them.
CREATE FUNCTION twinbox_skip_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';

CREATE TRIGGER share_queries BEFORE INSERT ON twinbox_name FOR EACH ROW WHEN (new.setting = 'query.sql') EXECUTE FUNCTION twinbox_skip_row()
