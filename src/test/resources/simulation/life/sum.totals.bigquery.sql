SELECT number, 10 AS total FROM (ROWS) WHERE watermark >= @since AND watermark < @until AND MOD(number, EVERY) = 0
