# Written by a model that knew Camel's documentation, but not Twinbox's manual. Do not adapt a case to Twinbox.
# If a safeguard stops a case, `refused` is a part of the advice, and `advised` replaces text as the advice says.

- name: Inserts an order with named parameters taken from the payload map
  files:
    business-tables.sql: |
      CREATE TABLE orders (id bigint PRIMARY KEY, customer text NOT NULL, total_cents int NOT NULL, event_id text NOT NULL);
    handle.camel.yaml: |
      - route:
          id: store-order
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json:
                    library: Jackson
              - to: "sql:INSERT INTO orders (id, customer, total_cents, event_id) VALUES (:#id, :#customer, :#total_cents, :#outbox_id)"
              - log: "Stored order ${body[id]} from event ${header.outbox_id}"
  test:
    events:
      - payload: {id: 1, customer: "O'Clock Ltd", total_cents: 4990}
      - payload: {id: 2, customer: "Weiß GmbH", total_cents: 120}
    expect: {orders: [{id: 1, customer: "O'Clock Ltd", total_cents: 4990}, {id: 2, customer: "Weiß GmbH", total_cents: 120}]}

- name: Sets the order status according to the type attribute
  files:
    business-tables.sql: |
      CREATE TABLE orders (id int PRIMARY KEY, status text NOT NULL, cancel_reason text);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - choice:
                  when:
                    - simple: "${header.type} == 'paid'"
                      steps:
                        - to: "sql:UPDATE orders SET status = 'PAID' WHERE id = :#${body[order_id]}"
                    - simple: "${header.type} in 'cancelled,expired'"
                      steps:
                        - to: "sql:UPDATE orders SET status = 'CANCELLED', cancel_reason = :#type WHERE id = :#${body[order_id]}"
                  otherwise:
                    steps:
                      - log:
                          loggingLevel: WARN
                          message: "Nothing to do for type ${header.type}"
  test:
    before: {orders: [{id: 1, status: NEW}, {id: 2, status: NEW}, {id: 3, status: NEW}]}
    events:
      - {payload: {order_id: 1}, attributes: {type: paid}}
      - {payload: {order_id: 2}, attributes: {type: expired}}
      - {payload: {order_id: 3}, attributes: {type: viewed}}
    expect: {orders: [{id: 1, status: PAID, cancel_reason: null}, {id: 2, status: CANCELLED, cancel_reason: expired}, {id: 3, status: NEW, cancel_reason: null}]}

- name: Splits an order into numbered lines and then records how many there were
  files:
    business-tables.sql: |
      CREATE TABLE order_lines (order_id int, line_no int, sku text NOT NULL, qty int NOT NULL, PRIMARY KEY (order_id, line_no));
      CREATE TABLE orders (id int PRIMARY KEY, line_count int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {library: Jackson}
              - setProperty:
                  name: orderId
                  simple: "${body[id]}"
              - split:
                  simple: "${body[lines]}"
                  stopOnException: true
                  steps:
                    - to: "sql:INSERT INTO order_lines VALUES (:#${exchangeProperty.orderId}, :#${exchangeProperty.CamelSplitIndex} + 1, :#sku, :#qty)"
              - to: "sql:INSERT INTO orders VALUES (:#id, :#${body[lines].size()})"
  test:
    events:
      - payload: {id: 7, lines: [{sku: MUG, qty: 2}, {sku: TEA, qty: 5}]}
      - payload: {id: 8, lines: []}
    expect:
      order_lines: [{order_id: 7, line_no: 1, sku: MUG, qty: 2}, {order_id: 7, line_no: 2, sku: TEA, qty: 5}]
      orders: [{id: 7, line_count: 2}, {id: 8, line_count: 0}]

- name: Adds goods received to the stock with an upsert from a SQL file
  files:
    business-tables.sql: |
      CREATE TABLE stock (warehouse text, sku text, on_hand int NOT NULL, PRIMARY KEY (warehouse, sku));
    receive.sql: |
      -- Deliveries add up, so their order does not matter
      INSERT INTO stock (warehouse, sku, on_hand)
      VALUES (:#warehouse, :#sku, :#qty)
      ON CONFLICT (warehouse, sku)
      DO UPDATE SET on_hand = stock.on_hand + EXCLUDED.on_hand
    handle.camel.yaml: |
      - from:
          uri: direct:handle
          steps:
            - unmarshal:
                json: {}
            - to:
                uri: "sql:file:{{twinbox.topic-dir}}/receive.sql"
            - to: "micrometer:counter:shop.stock.received?increment=${body[qty]}&tags.warehouse=${header.warehouse}"
  test:
    before: {stock: [{warehouse: BER, sku: MUG, on_hand: 3}]}
    events:
      - {payload: {sku: MUG, qty: 10}, attributes: {warehouse: BER}}
      - {payload: {sku: MUG, qty: 4}, attributes: {warehouse: HAM}}
      - {payload: {sku: MUG, qty: 1}, attributes: {warehouse: BER}}
    expect: {stock: [{warehouse: BER, sku: MUG, on_hand: 14}, {warehouse: HAM, sku: MUG, on_hand: 4}]}

- name: Looks up a coupon into a header and gives no discount for an unknown one
  files:
    business-tables.sql: |
      CREATE TABLE coupons (code text PRIMARY KEY, percent int NOT NULL);
      CREATE TABLE orders (id int PRIMARY KEY, payable_cents int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:SELECT percent FROM coupons WHERE code = :#coupon?outputType=SelectOne&outputHeader=percent"
              - filter:
                  simple: "${header.percent} == null"
                  steps:
                    - setHeader:
                        name: percent
                        constant:
                          expression: "0"
                          resultType: java.lang.Integer
              - to: "sql:INSERT INTO orders VALUES (:#id, :#total_cents * (100 - :#percent) / 100)"
  test:
    before: {coupons: [{code: SPRING, percent: 20}]}
    events:
      - payload: {id: 1, coupon: SPRING, total_cents: 5000}
      - payload: {id: 2, coupon: NOPE, total_cents: 3000}
    expect: {orders: [{id: 1, payable_cents: 4000}, {id: 2, payable_cents: 3000}]}

- name: Reads the customer into a variable and copies the address onto the invoice
  files:
    business-tables.sql: |
      CREATE TABLE customers (id int PRIMARY KEY, name text NOT NULL, city text NOT NULL, vat_id text);
      CREATE TABLE invoices (order_id int PRIMARY KEY, addressee text NOT NULL, vat_id text);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {library: Jackson}
              - to:
                  uri: "sql:SELECT name, city, vat_id FROM customers WHERE id = :#customer_id"
                  parameters:
                    outputType: SelectOne
                  variableReceive: customer
              - setVariable:
                  name: addressee
                  simple: "${variable.customer[name]}, ${variable.customer[city]}"
              - to: "sql:INSERT INTO invoices VALUES (:#order_id, :#${variable.addressee}, :#${variable.customer[vat_id]})"
  test:
    before: {customers: [{id: 1, name: Acme, city: Bonn, vat_id: DE123}, {id: 2, name: Mia, city: Kiel}]}
    events:
      - payload: {order_id: 10, customer_id: 1}
      - payload: {order_id: 11, customer_id: 2}
    expect: {invoices: [{order_id: 10, addressee: "Acme, Bonn", vat_id: DE123}, {order_id: 11, addressee: "Mia, Kiel", vat_id: null}]}

- name: Applies defaults to optional fields with the elvis operator and COALESCE
  refused: "write ${optional(${body[gift]})}"
  advised:
    ":#${body[gift]}": ":#${optional(${body[gift]})}"
    ":#${body[note]}": ":#${optional(${body[note]})}"
  files:
    business-tables.sql: |
      CREATE TABLE orders (id int PRIMARY KEY, shipping text NOT NULL, gift boolean NOT NULL, note text);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: shippingMethod
                  simple: "${body[shipping]} ?: 'standard'"
              - to: "sql:INSERT INTO orders VALUES (:#id, :#shippingMethod, COALESCE(CAST(:#${body[gift]} AS boolean), false), :#${body[note]})"
  test:
    events:
      - payload: {id: 1, shipping: express, gift: true, note: Ring twice}
      - payload: {id: 2}
      - payload: {id: 3, shipping: null, note: null}
    expect: {orders: [{id: 1, shipping: express, gift: true, note: Ring twice}, {id: 2, shipping: standard, gift: false, note: null}, {id: 3, shipping: standard, gift: false, note: null}]}

- name: Computes VAT from a setting in the long form of the DSL
  files:
    business-tables.sql: |
      CREATE TABLE invoices (number text PRIMARY KEY, net numeric(10,2) NOT NULL, vat numeric(10,2) NOT NULL);
    topic.properties: |
      vat.rate=19
      invoice.prefix=INV
    handle.camel.yaml: |
      - route:
          id: invoice-with-vat
          description: Writes the invoice of an order
          from:
            uri: direct
            parameters:
              name: handle
            steps:
              - unmarshal:
                  json:
                    library: Jackson
              - setHeader:
                  name: number
                  expression:
                    simple:
                      expression: "{{invoice.prefix}}-${body[order_id]}"
              - to:
                  uri: sql
                  parameters:
                    query: "INSERT INTO invoices VALUES (:#number, CAST(:#net AS numeric), round(CAST(:#net AS numeric) * {{vat.rate}} / 100, 2))"
  test:
    events:
      - payload: {order_id: 5, net: "19.99"}
      - payload: {order_id: 6, net: 42.25}
    expect: {invoices: [{number: INV-5, net: 19.99, vat: 3.80}, {number: INV-6, net: 42.25, vat: 8.03}]}

- name: Validates a refund and stores it with headers set in one step
  files:
    business-tables.sql: |
      CREATE TABLE refunds (id text PRIMARY KEY, cents int NOT NULL, currency text NOT NULL, source text NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - validate:
                  simple: "${body[refund_id]} regex '^RF-[0-9]+$'"
              - validate:
                  simple: "${body[amount][cents]} > 0 && ${body[amount][currency]} != null"
              - setHeaders:
                  headers:
                    - name: cents
                      simple: "${body[amount][cents]}"
                    - name: currency
                      simple: "${body[amount][currency].toUpperCase()}"
                    - name: source
                      constant: webshop
              - to: "sql:INSERT INTO refunds VALUES (:#refund_id, :#cents, :#currency, :#source)"
  test:
    events:
      - payload: {refund_id: RF-12, amount: {cents: 750, currency: eur}}
    expect: {refunds: [{id: RF-12, cents: 750, currency: EUR, source: webshop}]}

- name: Reserves stock and writes a backorder when the update hits no row
  refused: "add the option `allowNoRows=true`"
  advised:
    "available >= :#qty": "available >= :#qty?allowNoRows=true"
  files:
    business-tables.sql: |
      CREATE TABLE stock (sku text PRIMARY KEY, available int NOT NULL);
      CREATE TABLE backorders (order_id int, sku text, qty int);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:UPDATE stock SET available = available - :#qty WHERE sku = :#sku AND available >= :#qty"
              - filter:
                  expression:
                    simple: "${header.CamelSqlUpdateCount} == 0"
                  steps:
                    - to: "sql:INSERT INTO backorders VALUES (:#order_id, :#sku, :#qty)"
                    - to: micrometer:counter:shop.backorders
  test:
    before: {stock: [{sku: MUG, available: 5}, {sku: TEA, available: 1}]}
    events:
      - payload: {order_id: 1, sku: MUG, qty: 2}
      - payload: {order_id: 2, sku: TEA, qty: 3}
    expect:
      stock: [{sku: MUG, available: 3}, {sku: TEA, available: 1}]
      backorders: [{order_id: 2, sku: TEA, qty: 3}]

- name: Writes a stock count as one JDBC batch
  files:
    business-tables.sql: |
      CREATE TABLE stock_counts (count_id text, sku text, counted int NOT NULL, PRIMARY KEY (count_id, sku));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: countId
                  simple: "${body[count_id]}"
              - setBody:
                  simple: "${body[items]}"
              - to: "sql:INSERT INTO stock_counts VALUES (:#countId, :#sku, :#counted)?batch=true"
              - log: "Count ${header.countId} wrote ${header.CamelSqlUpdateCount} rows"
  test:
    events:
      - payload: {count_id: C1, items: [{sku: MUG, counted: 4}, {sku: TEA, counted: 0}, {sku: POT, counted: 9}]}
    expect: {stock_counts: [{count_id: C1, sku: MUG, counted: 4}, {count_id: C1, sku: TEA, counted: 0}, {count_id: C1, sku: POT, counted: 9}]}

- name: Deactivates a list of coupons with an IN query
  files:
    business-tables.sql: |
      CREATE TABLE coupons (code text PRIMARY KEY, active boolean NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - filter:
                  simple: "${body[codes].size()} > 0"
                  steps:
                    - to: "sql:UPDATE coupons SET active = false WHERE code IN (:#in:codes)"
  test:
    before: {coupons: [{code: A1, active: true}, {code: B2, active: true}, {code: C3, active: true}]}
    events:
      - payload: {codes: [A1, C3]}
      - payload: {codes: []}
    expect: {coupons: [{code: A1, active: false}, {code: B2, active: true}, {code: C3, active: false}]}

- name: Stores the customer and the order through two direct sub-routes
  files:
    business-tables.sql: |
      CREATE TABLE customers (email text PRIMARY KEY, name text);
      CREATE TABLE orders (id int PRIMARY KEY, email text NOT NULL REFERENCES customers);
    handle.camel.yaml: |
      - route:
          id: order-placed
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: email
                  simple: "${body[customer][email].trim().toLowerCase()}"
              - to: direct:save-customer
              - to: direct:save-order
      - route:
          id: save-customer
          from:
            uri: direct:save-customer
            steps:
              - to: "sql:INSERT INTO customers VALUES (:#email, :#${body[customer][name]}) ON CONFLICT DO NOTHING"
      - route:
          id: save-order
          from:
            uri: direct:save-order
            steps:
              - to: "sql:INSERT INTO orders VALUES (:#id, :#email)"
  test:
    events:
      - payload: {id: 1, customer: {email: " Mia@Example.com", name: Mia}}
      - payload: {id: 2, customer: {email: mia@example.com, name: Mia}}
    expect:
      customers: [{email: mia@example.com, name: Mia}]
      orders: [{id: 1, email: mia@example.com}, {id: 2, email: mia@example.com}]

- name: Derives the booking day and the due date from an epoch time
  files:
    business-tables.sql: |
      CREATE TABLE invoices (id int PRIMARY KEY, booked_on date NOT NULL, due_on date NOT NULL, imported_at timestamptz NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: issued
                  simple:
                    expression: "${body[issued_ms]}"
                    resultType: java.lang.Long
              - setHeader:
                  name: day
                  simple: "${date-with-timezone:header.issued:Europe/Berlin:yyyy-MM-dd}"
              - setHeader:
                  name: importedAt
                  simple: "${date:now:yyyy-MM-dd'T'HH:mm:ssXXX}"
              - to: "sql:INSERT INTO invoices VALUES (:#id, CAST(:#day AS date), CAST(:#day AS date) + {{invoice.due-days:14}}, CAST(:#importedAt AS timestamptz))"
  test:
    events:
      - payload: {id: 1, issued_ms: 1735687800000}
    expect: {invoices: [{id: 1, booked_on: "2025-01-01", due_on: "2025-01-15"}]}

- name: Keeps only the newest price, comparing ISO timestamps
  files:
    business-tables.sql: |
      CREATE TABLE prices (sku text PRIMARY KEY, cents int NOT NULL, changed_at timestamptz NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json:
                    library: Jackson
                    unmarshalType: java.util.HashMap
              - to:
                  uri: >-
                    sql:INSERT INTO prices AS p VALUES (:#sku, :#cents, :#changed_at::timestamptz)
                    ON CONFLICT (sku) DO UPDATE SET cents = EXCLUDED.cents, changed_at = EXCLUDED.changed_at
                    WHERE p.changed_at < EXCLUDED.changed_at
  test:
    events:
      - payload: {sku: MUG, cents: 990, changed_at: "2025-03-02T10:00:00Z"}
      - payload: {sku: MUG, cents: 890, changed_at: "2025-03-02T10:30:00+02:00"}
    expect: {prices: [{sku: MUG, cents: 990}]}

- name: Archives the raw payload as jsonb without unmarshalling it
  refused: "write ${optional(${header.tenant})}"
  advised:
    ":#${header.tenant}": ":#${optional(${header.tenant})}"
  files:
    business-tables.sql: |
      CREATE TABLE order_archive (event_id text PRIMARY KEY, tenant text, doc jsonb NOT NULL, order_ref text GENERATED ALWAYS AS (doc ->> 'ref') STORED);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - convertBodyTo:
                  type: java.lang.String
                  charset: UTF-8
              - to: "sql:INSERT INTO order_archive (event_id, tenant, doc) VALUES (:#outbox_id, :#${header.tenant}, CAST(:#${body} AS jsonb))"
  test:
    events:
      - {payload: {ref: "Ö-1", lines: [1, 2]}, attributes: {tenant: north}}
      - {payload: {ref: B-2}}
    expect: {order_archive: [{order_ref: "Ö-1", tenant: north}, {order_ref: B-2, tenant: null}]}

- name: Splits a comma-separated list of tags with tokenize
  files:
    business-tables.sql: |
      CREATE TABLE order_tags (order_id int, tag text, PRIMARY KEY (order_id, tag));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setVariable:
                  name: orderId
                  simple: "${body[order_id]}"
              - setBody:
                  simple: "${body[tags]}"
              - split:
                  tokenize:
                    token: ","
                  steps:
                    - to: "sql:INSERT INTO order_tags VALUES (:#orderId, :#${body.trim()}) ON CONFLICT DO NOTHING"
  test:
    events:
      - payload: {order_id: 3, tags: "gift, fragile,gift"}
    expect: {order_tags: [{order_id: 3, tag: gift}, {order_id: 3, tag: fragile}]}

- name: Reads a supplier's XML invoice inside the payload with XPath
  files:
    business-tables.sql: |
      CREATE TABLE supplier_invoices (number text PRIMARY KEY, supplier text NOT NULL, cents int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setProperty:
                  name: supplier
                  simple: "${body[supplier]}"
              - transform:
                  simple: "${body[document]}"
              - setHeader:
                  name: number
                  xpath:
                    expression: /invoice/@no
                    resultType: java.lang.String
              - setHeader:
                  name: cents
                  xpath:
                    expression: /invoice/total/text()
                    resultType: java.lang.String
              - to: "sql:INSERT INTO supplier_invoices VALUES (:#number, :#${exchangeProperty.supplier}, CAST(:#cents AS int))"
  test:
    events:
      - payload: {supplier: Teeland, document: '<invoice no="T-88"><total>12900</total></invoice>'}
    expect: {supplier_invoices: [{number: T-88, supplier: Teeland, cents: 12900}]}

- name: Issues several vouchers in a loop
  files:
    business-tables.sql: |
      CREATE TABLE vouchers (code text PRIMARY KEY, cents int NOT NULL, pin text NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - loop:
                  simple: "${body[count]}"
                  steps:
                    - setHeader:
                        name: code
                        simple: "${body[campaign]}-${exchangeProperty.CamelLoopIndex}"
                    - to: "sql:INSERT INTO vouchers VALUES (:#code, :#cents, :#${uuid})"
  test:
    events:
      - payload: {campaign: XMAS, count: 3, cents: 500}
    expect: {vouchers: [{code: XMAS-0, cents: 500}, {code: XMAS-1, cents: 500}, {code: XMAS-2, cents: 500}]}

- name: Prices an order line with enrich from a lookup sub-route
  files:
    business-tables.sql: |
      CREATE TABLE products (sku text PRIMARY KEY, title text NOT NULL, cents int NOT NULL);
      CREATE TABLE order_lines (order_id int, title text, total_cents int);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setProperty:
                  name: line
                  simple: "${body}"
              - enrich:
                  expression:
                    constant: direct:find-product
              - to: "sql:INSERT INTO order_lines VALUES (:#${exchangeProperty.line[order_id]}, :#title, CAST(:#cents AS int) * :#${exchangeProperty.line[qty]})"
      - route:
          from:
            uri: direct:find-product
            steps:
              - to: "sql:SELECT title, cents FROM products WHERE sku = :#sku?outputType=SelectOne"
  test:
    before: {products: [{sku: MUG, title: Blue mug, cents: 800}]}
    events:
      - payload: {order_id: 4, sku: MUG, qty: 3}
    expect: {order_lines: [{order_id: 4, title: Blue mug, total_cents: 2400}]}

- name: Times a payment insert in doTry, and logs and rethrows a failure
  files:
    business-tables.sql: |
      CREATE TABLE payments (id text PRIMARY KEY, cents int NOT NULL CHECK (cents > 0));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: micrometer:timer:shop.payment.write?action=start
              - doTry:
                  steps:
                    - to: "sql:INSERT INTO payments VALUES (:#id, :#cents)"
                  doCatch:
                    - exception:
                        - org.springframework.dao.DataIntegrityViolationException
                      steps:
                        - log:
                            loggingLevel: ERROR
                            message: "Payment of event ${header.outbox_id} breaks a constraint"
                        - throwException:
                            exceptionType: java.lang.IllegalStateException
                            message: "Invalid payment ${body[id]}"
                  doFinally:
                    steps:
                      - to: micrometer:timer:shop.payment.write?action=stop
  test:
    events:
      - payload: {id: P1, cents: 1500}
    expect: {payments: [{id: P1, cents: 1500}]}

- name: Cancels an order and returns each of its stored lines to the stock
  files:
    business-tables.sql: |
      CREATE TABLE order_lines (order_id int, sku text, qty int);
      CREATE TABLE stock (sku text PRIMARY KEY, available int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: orderId
                  simple: "${body[order_id]}"
              - to: "sql:SELECT sku, qty FROM order_lines WHERE order_id = :#orderId ORDER BY sku FOR UPDATE"
              - log: "Restocking ${header.CamelSqlRowCount} lines of order ${header.orderId}"
              - split:
                  expression:
                    simple:
                      expression: "${body}"
                  steps:
                    - to: "sql:UPDATE stock SET available = available + :#qty WHERE sku = :#sku"
              - to: "sql:DELETE FROM order_lines WHERE order_id = :#orderId"
  test:
    before:
      order_lines: [{order_id: 1, sku: MUG, qty: 2}, {order_id: 1, sku: TEA, qty: 1}, {order_id: 2, sku: TEA, qty: 6}]
      stock: [{sku: MUG, available: 0}, {sku: TEA, available: 4}]
    events:
      - payload: {order_id: 1}
      - payload: {order_id: 99}
    expect:
      order_lines: [{order_id: 2, sku: TEA, qty: 6}]
      stock: [{sku: MUG, available: 2}, {sku: TEA, available: 5}]

- name: Redeems a coupon through the jdbc component with headers as parameters
  files:
    business-tables.sql: |
      CREATE TABLE redemptions (code text, order_id int, PRIMARY KEY (code, order_id));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: code
                  simple: "${body[code]}"
              - setHeader:
                  name: orderId
                  simple: "${body[order_id]}"
              - setBody:
                  constant: "INSERT INTO redemptions (code, order_id) VALUES (:?code, :?orderId)"
              - to:
                  uri: jdbc:dataSource
                  parameters:
                    useHeadersAsParameters: true
                    resetAutoCommit: false
  test:
    events:
      - payload: {code: SPRING, order_id: 31}
    expect: {redemptions: [{code: SPRING, order_id: 31}]}

- name: Creates an invoice and uses its generated key for the ledger entry
  files:
    business-tables.sql: |
      CREATE TABLE invoices (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, order_id int NOT NULL);
      CREATE TABLE ledger (invoice_id bigint NOT NULL REFERENCES invoices, account text NOT NULL, cents int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to:
                  uri: "sql:INSERT INTO invoices (order_id) VALUES (:#order_id) RETURNING id"
                  parameters:
                    outputType: SelectOne
                    outputHeader: invoiceId
              - multicast:
                  stopOnException: true
                  steps:
                    - to: "sql:INSERT INTO ledger VALUES (:#invoiceId, 'receivables', :#cents)"
                    - to: "sql:INSERT INTO ledger VALUES (:#invoiceId, 'revenue', 0 - :#cents)"
  test:
    events:
      - payload: {order_id: 9, cents: 2500}
    expect:
      invoices: [{order_id: 9}]
      ledger: [{account: receivables, cents: 2500}, {account: revenue, cents: -2500}]

- name: Dispatches to one sub-route per event type with toD
  refused: "use `choice`"
  advised:
    "toD: \"direct:credit-${header.type}\"": "choice: {when: [{simple: \"${header.type} == 'granted'\", steps: [to: 'direct:credit-granted']}, {simple: \"${header.type} == 'spent'\", steps: [to: 'direct:credit-spent']}]}"
  files:
    business-tables.sql: |
      CREATE TABLE store_credit (customer text PRIMARY KEY, cents int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - validate:
                  simple: "${header.type} in 'granted,spent'"
              - unmarshal:
                  json: {}
              - toD: "direct:credit-${header.type}"
      - route:
          from:
            uri: direct:credit-granted
            steps:
              - to: "sql:UPDATE store_credit SET cents = cents + :#cents WHERE customer = :#customer"
      - route:
          from:
            uri: direct:credit-spent
            steps:
              - to: "sql:UPDATE store_credit SET cents = cents - :#cents WHERE customer = :#customer"
  test:
    before: {store_credit: [{customer: mia, cents: 1000}]}
    events:
      - {payload: {customer: mia, cents: 500}, attributes: {type: granted}}
      - {payload: {customer: mia, cents: 200}, attributes: {type: spent}}
    expect: {store_credit: [{customer: mia, cents: 1300}]}

- name: Posts the payload as a refund with a bearer token and stores the provider's id
  files:
    business-tables.sql: |
      CREATE TABLE refunds (order_id int PRIMARY KEY, provider_id text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setHeader:
                  name: CamelHttpMethod
                  constant: POST
              - setHeader:
                  name: Content-Type
                  constant: application/json
              - setHeader:
                  name: Authorization
                  constant: "Bearer {{provider.key}}"
              - to: "{{provider.url}}/v1/refunds"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: orderId
                  simple: "${body[order_id]}"
              - setBody:
                  variable: response
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO refunds VALUES (:#orderId, :#id)"
  test:
    events:
      - payload: {order_id: 1, cents: 700}
        request: {method: POST, path: /v1/refunds, headers: {Authorization: Bearer provider.key}, body: {order_id: 1, cents: 700}}
        response: {id: re_1}
    expect: {refunds: [{order_id: 1, provider_id: re_1}]}

- name: Charges a card with a form post and parses the response in SQL
  files:
    business-tables.sql: |
      CREATE TABLE charges (order_id int PRIMARY KEY, status text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - setHeaders:
                  headers:
                    - name: Content-Type
                      constant: application/x-www-form-urlencoded
                    - name: X-Api-Key
                      simple: "${properties:provider.key}"
              - setBody:
                  simple: "amount=${body[cents]}&currency=eur&order=${body[order_id]}"
              - to: "{{provider.url}}/v1/charges?httpMethod=POST"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO charges VALUES (:#order_id, CAST(:#${variable.response} AS jsonb) ->> 'status')"
  test:
    events:
      - payload: {order_id: 2, cents: 1999}
        request: {method: POST, path: /v1/charges, headers: {X-Api-Key: provider.key}, form: {amount: "1999", currency: eur, order: "2"}}
        response: {id: ch_1, status: succeeded}
    expect: {charges: [{order_id: 2, status: succeeded}]}

- name: Gets a parcel's status from a path built with toD
  refused: "write ${optional(${variable.parcel[eta]})}"
  advised:
    ":#${variable.parcel[eta]}": ":#${optional(${variable.parcel[eta]})}"
  files:
    business-tables.sql: |
      CREATE TABLE parcels (tracking text PRIMARY KEY, status text, eta date);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - setVariable:
                  name: tracking
                  simple: "${body[tracking]}"
              - setBody:
                  simple: "${null}"
              - setHeader:
                  name: CamelHttpMethod
                  constant: GET
              - toD: "{{provider.url}}/parcels/${variable.tracking}"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - unmarshal:
                  variableSend: response
                  variableReceive: parcel
                  json: {}
              - to: "sql:UPDATE parcels SET status = :#${variable.parcel[status]}, eta = CAST(:#${variable.parcel[eta]} AS date) WHERE tracking = :#tracking"
  test:
    before: {parcels: [{tracking: JD01}, {tracking: JD02}]}
    events:
      - {payload: {tracking: JD01}, request: {method: GET, path: /parcels/JD01}, response: {status: in_transit, eta: "2025-06-03"}}
      - {payload: {tracking: JD02}, request: {method: GET, path: /parcels/JD02}, response: {status: lost}}
    expect: {parcels: [{tracking: JD01, status: in_transit, eta: "2025-06-03"}, {tracking: JD02, status: lost, eta: null}]}

- name: Builds the request from a SELECT and marshals the row as JSON
  files:
    business-tables.sql: |
      CREATE TABLE invoices (id int PRIMARY KEY, email text NOT NULL, cents int NOT NULL, mailed boolean NOT NULL DEFAULT false);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:SELECT email AS recipient, cents AS amount, 'invoice' AS template FROM invoices WHERE id = :#invoice_id?outputType=SelectOne"
              - marshal:
                  json:
                    library: Jackson
              - to:
                  uri: "{{provider.url}}/v3/mail"
                  parameters:
                    httpMethod: POST
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:UPDATE invoices SET mailed = true WHERE id = :#invoice_id"
  test:
    before: {invoices: [{id: 1, email: mia@example.com, cents: 4200}]}
    events:
      - payload: {invoice_id: 1}
        request: {method: POST, path: /v3/mail, body: {recipient: mia@example.com, amount: 4200, template: invoice}}
        response: {queued: true}
    expect: {invoices: [{id: 1, mailed: true}]}

- name: Asks for a fraud check only for large orders
  files:
    business-tables.sql: |
      CREATE TABLE order_checks (order_id int PRIMARY KEY, verdict text NOT NULL);
    topic.properties: |
      fraud.min-cents=10000
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - choice:
                  when:
                    - expression:
                        simple:
                          expression: "${body[cents]} >= {{fraud.min-cents}}"
                      steps:
                        - marshal:
                            json: {}
                        - to: "{{provider.url}}/fraud/check"
                        - unmarshal:
                            json: {}
                        - setBody:
                            simple: "${body[verdict]}"
                  otherwise:
                    steps:
                      - setBody:
                          constant: unchecked
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO order_checks VALUES (:#id, :#${variable.response})"
  test:
    events:
      - {payload: {id: 1, cents: 25000}, request: {method: POST, path: /fraud/check, body: {id: 1, cents: 25000}}, response: {verdict: review}}
      - {payload: {id: 2, cents: 900}, request: []}
    expect: {order_checks: [{order_id: 1, verdict: review}, {order_id: 2, verdict: unchecked}]}

- name: Sends one reservation per order line, each with its own idempotency key
  files:
    business-tables.sql: |
      CREATE TABLE reservations (order_id int PRIMARY KEY, line_count int NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - setProperty:
                  name: baseKey
                  header: Idempotency-Key
              - split:
                  simple: "${body[lines]}"
                  stopOnException: true
                  steps:
                    - setHeader:
                        name: Idempotency-Key
                        simple: "${exchangeProperty.baseKey}-${exchangeProperty.CamelSplitIndex}"
                    - marshal:
                        json: {}
                    - to: "{{provider.url}}/wms/reservations?httpMethod=POST"
              - setBody:
                  constant: reserved
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO reservations VALUES (:#order_id, :#${body[lines].size})"
  test:
    events:
      - payload: {order_id: 5, lines: [{sku: MUG, qty: 1}, {sku: TEA, qty: 2}]}
        request: [{method: POST, path: /wms/reservations, body: {sku: MUG, qty: 1}}, {method: POST, path: /wms/reservations, body: {sku: TEA, qty: 2}}]
        response: {ok: true}
    expect: {reservations: [{order_id: 5, line_count: 2}]}

- name: Fetches an OAuth token and then creates a shipping label
  files:
    business-tables.sql: |
      CREATE TABLE labels (order_id int PRIMARY KEY, label text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setVariable:
                  name: order
                  simple: "${bodyAs(String)}"
              - setHeader:
                  name: Content-Type
                  constant: application/x-www-form-urlencoded
              - setBody:
                  constant: "grant_type=client_credentials&client_secret={{provider.key}}"
              - to: "{{provider.url}}/oauth/token?httpMethod=POST"
              - unmarshal:
                  json: {}
              - removeHeaders:
                  pattern: "*"
                  excludePattern: Idempotency-Key
              - setHeaders:
                  headers:
                    - {name: Authorization, simple: "Bearer ${body[access_token]}"}
                    - {name: Content-Type, constant: application/json}
              - setBody:
                  simple: "${variable.order}"
              - to: "{{provider.url}}/labels?httpMethod=POST"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO labels VALUES (:#order_id, CAST(:#response AS json) ->> 'label')"
  test:
    events:
      - payload: {order_id: 6, zip: "24103"}
        request:
          - {method: POST, path: /oauth/token, form: {grant_type: client_credentials, client_secret: provider.key}}
          - {method: POST, path: /labels, headers: {Authorization: Bearer tok1}, body: {order_id: 6, zip: "24103"}}
        response: {access_token: tok1, label: L-77}
    expect: {labels: [{order_id: 6, label: L-77}]}

- name: Puts a stock level to a marketplace with CamelHttpPath and a JSON template
  files:
    business-tables.sql: |
      CREATE TABLE listings (sku text PRIMARY KEY, synced_qty int NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - setHeaders:
                  headers:
                    - name: CamelHttpMethod
                      constant: PUT
                    - name: CamelHttpPath
                      simple: "/${body[sku]}/stock"
                    - name: Content-Type
                      constant: application/json
              - setBody:
                  simple: '{"quantity": ${body[qty]}, "channel": "web"}'
              - to: "{{provider.url}}/listings"
              - log: "Marketplace answered ${header.CamelHttpResponseCode}"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO listings VALUES (:#sku, :#qty) ON CONFLICT (sku) DO UPDATE SET synced_qty = EXCLUDED.synced_qty"
  test:
    events:
      - payload: {sku: MUG, qty: 12}
        request: {method: PUT, path: /listings/MUG/stock, body: {quantity: 12, channel: web}}
        response: {ok: true}
    expect: {listings: [{sku: MUG, synced_qty: 12}]}

- name: Deletes a coupon at the provider and accepts 404 as already gone
  files:
    business-tables.sql: |
      CREATE TABLE coupons (code text PRIMARY KEY, remote_state text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: CamelHttpPath
                  simple: "${body[code]}"
              - setBody:
                  constant: ""
              - to: "{{provider.url}}/v1/coupons?httpMethod=DELETE&throwExceptionOnFailure=false"
              - choice:
                  when:
                    - simple: "${header.CamelHttpResponseCode} range '200..299'"
                      steps:
                        - setBody: {constant: deleted}
                    - simple: "${header.CamelHttpResponseCode} == 404"
                      steps:
                        - setBody: {constant: missing}
                  otherwise:
                    steps:
                      - throwException:
                          exceptionType: java.lang.IllegalStateException
                          message: "The provider answered ${header.CamelHttpResponseCode}"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:UPDATE coupons SET remote_state = :#${variable.response} WHERE code = :#code"
  test:
    before: {coupons: [{code: SPRING, remote_state: live}]}
    events:
      - {payload: {code: SPRING}, request: {method: DELETE, path: /v1/coupons/SPRING}, response: {deleted: true}}
    expect: {coupons: [{code: SPRING, remote_state: deleted}]}

- name: Gets an exchange rate with a query string and converts the invoice
  files:
    business-tables.sql: |
      CREATE TABLE invoices (id int PRIMARY KEY, eur_cents int NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: CamelHttpQuery
                  simple: "base=${body[currency]}&symbols=EUR"
              - setHeader:
                  name: Accept
                  constant: application/json
              - setBody:
                  simple: "${null}"
              - to: "{{provider.url}}/rates?httpMethod=GET"
              - unmarshal:
                  json: {}
              - transform:
                  simple: "${body[rates][EUR]}"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO invoices VALUES (:#id, round(:#cents * CAST(:#${variable.response} AS numeric)))"
  test:
    events:
      - {payload: {id: 1, currency: USD, cents: 10000}, request: {method: GET}, response: {rates: {EUR: 0.92}}}
    expect: {invoices: [{id: 1, eur_cents: 9200}]}

- name: Checks a VAT id with basic authentication and branches on the answer
  files:
    business-tables.sql: |
      CREATE TABLE customers (id int PRIMARY KEY, tax_mode text);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setHeader:
                  name: Content-Type
                  constant: application/json
              - to:
                  uri: "{{provider.url}}/vat/check"
                  parameters:
                    httpMethod: POST
                    authMethod: Basic
                    authUsername: shop
                    authPassword: "RAW({{provider.key}})"
                    authenticationPreemptive: true
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setProperty: {name: customerId, simple: "${body[customer_id]}"}
              - setBody: {simple: "${variable.response}"}
              - unmarshal:
                  json: {}
              - choice:
                  when:
                    - simple: "${body[valid]}"
                      steps:
                        - setHeader: {name: mode, constant: reverse_charge}
                  otherwise:
                    steps:
                      - setHeader: {name: mode, constant: domestic}
              - to: "sql:UPDATE customers SET tax_mode = :#mode WHERE id = :#${exchangeProperty.customerId}"
  test:
    before: {customers: [{id: 1}, {id: 2}]}
    events:
      - {payload: {customer_id: 1, vat_id: ATU1}, request: {method: POST, path: /vat/check}, response: {valid: true}}
      - {payload: {customer_id: 2, vat_id: XX0}, request: {method: POST, path: /vat/check}, response: {valid: false}}
    expect: {customers: [{id: 1, tax_mode: reverse_charge}, {id: 2, tax_mode: domestic}]}

- name: Times a quote request and stores every offer of the response
  files:
    business-tables.sql: |
      CREATE TABLE shipping_offers (order_id int, carrier text, cents int NOT NULL, PRIMARY KEY (order_id, carrier));
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setHeader: {name: Content-Type, constant: application/json}
              - setHeader: {name: X-Request-Id, simple: "${header.outbox_id}"}
              - to: micrometer:timer:shop.quote.duration?action=start
              - to: "{{provider.url}}/quotes?httpMethod=POST"
              - to: micrometer:timer:shop.quote.duration?action=stop
              - convertBodyTo:
                  type: String
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader: {name: orderId, simple: "${body[order_id]}"}
              - setBody:
                  expression:
                    variable:
                      expression: response
              - unmarshal:
                  json: {}
              - split:
                  simple: "${body[offers]}"
                  steps:
                    - to: "sql:INSERT INTO shipping_offers VALUES (:#orderId, :#carrier, :#cents)"
  test:
    events:
      - payload: {order_id: 8, grams: 1200}
        request: {method: POST, path: /quotes, body: {order_id: 8, grams: 1200}}
        response: {offers: [{carrier: DHL, cents: 549}, {carrier: GLS, cents: 499}]}
    expect: {shipping_offers: [{order_id: 8, carrier: DHL, cents: 549}, {order_id: 8, carrier: GLS, cents: 499}]}

- name: Refunds at the provider only if a card payment is on file
  refused: "write `variableReceive: chargeId`"
  advised:
    "\"sql:file:{{twinbox.topic-dir}}/find-charge.sql?outputType=SelectOne&outputHeader=chargeId\"": "{uri: \"sql:file:{{twinbox.topic-dir}}/find-charge.sql?outputType=SelectOne\", variableReceive: chargeId}"
    "header.chargeId": "variable.chargeId"
  files:
    business-tables.sql: |
      CREATE TABLE payments (order_id int PRIMARY KEY, charge_id text, refund_route text);
    find-charge.sql: |
      SELECT charge_id
      FROM payments
      WHERE order_id = :#order_id AND charge_id IS NOT NULL
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/find-charge.sql?outputType=SelectOne&outputHeader=chargeId"
              - choice:
                  when:
                    - simple: "${header.chargeId} != null"
                      steps:
                        - to: direct:refund-card
                        - setBody: {constant: card}
                  otherwise:
                    steps:
                      - setBody: {constant: bank_transfer}
      - route:
          from:
            uri: direct:refund-card
            steps:
              - setBody:
                  simple: '{"charge": "${header.chargeId}", "amount": ${body[cents]} }'
              - removeHeader:
                  name: chargeId
              - setHeader: {name: Content-Type, constant: application/json}
              - to: "{{provider.url}}/v1/refunds"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:UPDATE payments SET refund_route = :#${variable.response} WHERE order_id = :#order_id"
  test:
    before: {payments: [{order_id: 1, charge_id: ch_9}, {order_id: 2}]}
    events:
      - {payload: {order_id: 1, cents: 300}, request: {method: POST, path: /v1/refunds, body: {charge: ch_9, amount: 300}}, response: {id: re_9}}
      - {payload: {order_id: 2, cents: 400}, request: []}
    expect: {payments: [{order_id: 1, refund_route: card}, {order_id: 2, refund_route: bank_transfer}]}

- name: Creates a draft invoice at the provider and finalizes it by the returned id
  files:
    business-tables.sql: |
      CREATE TABLE invoices (order_id int PRIMARY KEY, remote_id text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setHeader: {name: Content-Type, constant: application/json}
              - setHeader: {name: Authorization, simple: "Token {{provider.key}}"}
              - to:
                  uri: "{{provider.url}}/invoices?httpMethod=POST"
                  variableReceive: draft
              - setBody:
                  simple: "${variable.draft}"
              - unmarshal:
                  json: {}
              - setProperty: {name: draftId, simple: "${body[id]}"}
              - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}-finalize"}
              - setBody:
                  constant: '{"send": true}'
              - toD:
                  uri: "{{provider.url}}/invoices/${exchangeProperty.draftId}/finalize?httpMethod=POST"
              - setBody:
                  exchangeProperty: draftId
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO invoices VALUES (:#order_id, :#${variable.response})"
  test:
    events:
      - payload: {order_id: 3, cents: 8800}
        request:
          - {method: POST, path: /invoices, headers: {Authorization: Token provider.key}, body: {order_id: 3, cents: 8800}}
          - {method: POST, path: /invoices/in_5/finalize, body: {send: true}}
        response: {id: in_5}
    expect: {invoices: [{order_id: 3, remote_id: in_5}]}
