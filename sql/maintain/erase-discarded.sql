-- Erases the content of a batch of the consumer's discarded messages whose retention period is over. Their message keys are kept. It does the same
-- for retired consumers, which have no maintain process of their own.
SELECT inbox_erase_discarded(:#${properties:twinbox.consumer}, CAST(:#${properties:twinbox.maintain.payload-retention} AS interval))
UNION ALL
SELECT inbox_erase_discarded(name, retention) FROM twinbox_retirement JOIN twinbox_part USING (part, name) WHERE part = 'consume' AND is_retired
