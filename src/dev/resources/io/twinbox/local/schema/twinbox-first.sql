-- Puts Twinbox's schema first on the database's search path again, if the user's SQL scripts have changed the path.
DO $twinbox$
DECLARE
  home text := %NAME%;
BEGIN
  IF current_schema() IS DISTINCT FROM home THEN
    EXECUTE format('ALTER ROLE CURRENT_USER IN DATABASE %I SET search_path = %s', current_database(),
                   (SELECT string_agg(quote_ident(name), ', ') FROM unnest(home || CAST(current_schemas(false) AS text[])) AS name));
  END IF;
END
$twinbox$
