SELECT event_key, payload, watermark FROM shop.SOURCE WHERE watermark >= @since AND watermark < @until
