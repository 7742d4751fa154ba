# handle.camel.yaml:5: `circuitBreaker` may run its steps on another thread, and its fallback would hide their failure. Remove it and keep its steps: Twinbox retries a failed message, and slows down for a failing service.
- from:
    uri: direct:handle
    steps:
      - circuitBreaker:
          steps:
            - to: "sql:insert into orders (id) values (:#id)"
          onFallback:
            steps:
              - log: later
