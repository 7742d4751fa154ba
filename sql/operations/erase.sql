-- Removes the payload, event key, attributes, response and error text of events from every table in this database. If this consumer has not applied the
-- events yet, it never will.
-- @ids     Event ids, event keys, message keys or stored:ID, separated by commas
-- @reason  Your reason, such as a ticket number. It is kept in the audit trail, so leave out personal data
SELECT id, result
FROM twinbox_erase(:topic, :source, :consumer, :key_parts,
                   ARRAY(SELECT DISTINCT id FROM unnest(twinbox_ids(:topic, :source, :consumer, :key_parts, :ids)) AS id WHERE id ~ '[^\s,]' ORDER BY id), :reason)
