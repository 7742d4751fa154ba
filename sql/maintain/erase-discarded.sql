-- Erases the content of a batch of the consumer's discarded messages whose retention period is over. Their message keys are kept.
SELECT inbox_erase_discarded(:#${properties:twinbox.consumer}, CAST(:#${properties:twinbox.maintain.payload-retention} AS interval))
