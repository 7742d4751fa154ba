-- Shows whether each topic's webhooks get in.
-- @accepted_age_seconds  How long ago the last request was accepted
-- @needs_repair          1 if a signed request could not become an event, or all requests have been refused for an hour
SELECT topic_name AS topic,
       extract(EPOCH FROM now() - accepted_at) AS accepted_age_seconds,
       CAST((unusable > 0 OR refusing_since < now() - interval '1 hour') IS TRUE AS int) AS needs_repair
FROM twinbox_receive_status
