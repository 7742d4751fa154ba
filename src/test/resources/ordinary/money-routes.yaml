# Written by a model that knew Camel's documentation, but not Twinbox's manual. Do not adapt a case to Twinbox.
# If a safeguard stops a case, `refused` is a part of the advice, and `advised` replaces text as the advice says.

- name: Credits a deposit and records the balance after it in the ledger
  files:
    business-tables.sql: |
      CREATE TABLE accounts (id int PRIMARY KEY, balance numeric(14, 2) NOT NULL);
      CREATE TABLE ledger (ref text PRIMARY KEY, account_id int REFERENCES accounts, amount numeric(14, 2), balance_after numeric(14, 2));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:UPDATE accounts SET balance = balance + CAST(:#${body[amount]} AS numeric) WHERE id = :#${body[account_id]} RETURNING balance?outputType=SelectOne&outputHeader=newBalance"
              - to: "sql:INSERT INTO ledger VALUES (:#${body[ref]}, :#${body[account_id]}, :#${body[amount]}, :#newBalance)"
  test:
    before: {accounts: [{id: 1, balance: 100.00}]}
    events:
      - {payload: {ref: D-1, account_id: 1, amount: 25.75}}
    expect:
      accounts: [{id: 1, balance: 125.75}]
      ledger: [{ref: D-1, account_id: 1, amount: 25.75, balance_after: 125.75}]

- name: Transfers between accounts when funds suffice and rejects otherwise
  refused: "add the option `allowNoRows=true`"
  advised:
    "cents >= :#cents": "cents >= :#cents?allowNoRows=true"
  files:
    business-tables.sql: |
      CREATE TABLE accounts (id int PRIMARY KEY, cents bigint NOT NULL CHECK (cents >= 0));
      CREATE TABLE transfers (id text PRIMARY KEY, status text NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:UPDATE accounts SET cents = cents - :#cents WHERE id = :#source AND cents >= :#cents"
              - choice:
                  when:
                    - simple: "${header.CamelSqlUpdateCount} == 1"
                      steps:
                        - to: "sql:UPDATE accounts SET cents = cents + :#cents WHERE id = :#target"
                        - to: "sql:INSERT INTO transfers VALUES (:#transfer_id, 'BOOKED')"
                  otherwise:
                    steps:
                      - to: "sql:INSERT INTO transfers VALUES (:#transfer_id, 'REJECTED')"
  test:
    before: {accounts: [{id: 1, cents: 10000}, {id: 2, cents: 500}]}
    events:
      - {payload: {transfer_id: T-1, source: 1, target: 2, cents: 2500}}
      - {payload: {transfer_id: T-2, source: 2, target: 1, cents: 90000}}
    expect:
      accounts: [{id: 1, cents: 7500}, {id: 2, cents: 3000}]
      transfers: [{id: T-1, status: BOOKED}, {id: T-2, status: REJECTED}]

- name: Upserts daily merchant turnover per currency
  files:
    business-tables.sql: |
      CREATE TABLE turnover (merchant text, day date, currency char(3), total numeric(14, 2) NOT NULL, payments int NOT NULL, PRIMARY KEY (merchant, day, currency));
    upsert.sql: |
      INSERT INTO turnover AS t (merchant, day, currency, total, payments)
      VALUES (:#merchant, CAST(:#day AS date), upper(:#currency), CAST(:#amount AS numeric), 1)
      ON CONFLICT (merchant, day, currency)
      DO UPDATE SET total = t.total + EXCLUDED.total, payments = t.payments + 1
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/upsert.sql"
  test:
    events:
      - {payload: {merchant: Brindlemart, day: "2024-03-01", currency: eur, amount: "19.99"}}
      - {payload: {merchant: Brindlemart, day: "2024-03-01", currency: EUR, amount: "5.02"}}
    expect: {turnover: [{merchant: Brindlemart, day: "2024-03-01", currency: EUR, total: 25.01, payments: 2}]}

- name: Adds VAT at the country's rate and charges none under reverse charge
  files:
    business-tables.sql: |
      CREATE TABLE vat_rates (country char(2) PRIMARY KEY, pct numeric(4, 2) NOT NULL);
      CREATE TABLE invoices (id text PRIMARY KEY, net numeric(12, 2) NOT NULL, vat numeric(12, 2) NOT NULL, gross numeric(12, 2) GENERATED ALWAYS AS (net + vat) STORED);
    invoice.sql: |
      INSERT INTO invoices (id, net, vat)
      SELECT :#${body[invoice]}, CAST(:#${body[net]} AS numeric),
             CASE WHEN CAST(:#${body[reverse_charge]} AS boolean) THEN 0
                  ELSE round(CAST(:#${body[net]} AS numeric) * pct / 100, 2) END
      FROM vat_rates WHERE country = :#${body[country]}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/invoice.sql"
  test:
    before: {vat_rates: [{country: DE, pct: 19}, {country: FR, pct: 20}]}
    events:
      - {payload: {invoice: I-1, country: DE, net: 49.99, reverse_charge: false}}
      - {payload: {invoice: I-2, country: FR, net: 200, reverse_charge: true}}
    expect: {invoices: [{id: I-1, net: 49.99, vat: 9.50, gross: 59.49}, {id: I-2, net: 200.00, vat: 0.00, gross: 200.00}]}

- name: Converts a card purchase at the latest exchange rate on or before its date
  files:
    business-tables.sql: |
      CREATE TABLE fx_rates (currency text, valid_from date, rate numeric(12, 6) NOT NULL, PRIMARY KEY (currency, valid_from));
      CREATE TABLE purchases (id text PRIMARY KEY, rate numeric(12, 6) NOT NULL, amount_eur numeric(12, 2) NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to:
                  uri: "sql:SELECT rate FROM fx_rates WHERE currency = :#currency AND valid_from <= CAST(:#booked_on AS date) ORDER BY valid_from DESC LIMIT 1"
                  parameters: {outputType: SelectOne, outputHeader: fxRate}
              - to: "sql:INSERT INTO purchases VALUES (:#id, :#fxRate, round(CAST(:#amount AS numeric) * :#fxRate, 2))"
  test:
    before:
      fx_rates:
        - {currency: USD, valid_from: "2024-05-01", rate: 0.9312}
        - {currency: USD, valid_from: "2024-05-10", rate: 0.925}
    events:
      - {payload: {id: P-1, currency: USD, booked_on: "2024-05-07", amount: 120.50}}
    expect: {purchases: [{id: P-1, rate: 0.9312, amount_eur: 112.21}]}

- name: Splits an order into priced lines and totals it
  files:
    business-tables.sql: |
      CREATE TABLE prices (sku text PRIMARY KEY, price numeric(10, 2) NOT NULL);
      CREATE TABLE orders (id int PRIMARY KEY, total numeric(12, 2) NOT NULL DEFAULT 0);
      CREATE TABLE order_lines (order_id int REFERENCES orders, line_no int, sku text, amount numeric(12, 2), PRIMARY KEY (order_id, line_no));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader: {name: orderId, simple: "${body[order_id]}"}
              - to: "sql:INSERT INTO orders (id) VALUES (:#orderId)"
              - split:
                  simple: "${body[lines]}"
                  stopOnException: true
                  steps:
                    - to: "sql:INSERT INTO order_lines SELECT :#orderId, :#${exchangeProperty.CamelSplitIndex} + 1, sku, price * :#${body[qty]} FROM prices WHERE sku = :#${body[sku]}"
              - to: "sql:UPDATE orders SET total = (SELECT COALESCE(sum(amount), 0) FROM order_lines WHERE order_id = :#orderId) WHERE id = :#orderId"
  test:
    before: {prices: [{sku: MUG, price: 7.95}, {sku: TEA, price: 4.20}]}
    events:
      - {payload: {order_id: 7, lines: [{sku: MUG, qty: 2}, {sku: TEA, qty: 3}]}}
    expect:
      orders: [{id: 7, total: 28.50}]
      order_lines: [{order_id: 7, line_no: 1, sku: MUG, amount: 15.90}, {order_id: 7, line_no: 2, sku: TEA, amount: 12.60}]

- name: Applies an optional coupon to a checkout
  refused: "write ${optional(${body[coupon]})}"
  advised:
    ":#${body[coupon]}": ":#${optional(${body[coupon]})}"
  files:
    business-tables.sql: |
      CREATE TABLE coupons (code text PRIMARY KEY, pct int NOT NULL);
      CREATE TABLE checkouts (id int PRIMARY KEY, coupon text, payable numeric(10, 2) NOT NULL);
    checkout.sql: |
      INSERT INTO checkouts (id, coupon, payable)
      SELECT :#${body[id]}, c.code, round(i.subtotal * (100 - COALESCE(c.pct, 0)) / 100, 2)
      FROM (SELECT CAST(:#${body[subtotal]} AS numeric) AS subtotal, CAST(:#${body[coupon]} AS text) AS code) i
      LEFT JOIN coupons c ON c.code = i.code
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/checkout.sql"
  test:
    before: {coupons: [{code: SPRING15, pct: 15}]}
    events:
      - {payload: {id: 1, subtotal: 80.00, coupon: SPRING15}}
      - {payload: {id: 2, subtotal: 35.40}}
      - {payload: {id: 3, subtotal: 12.10, coupon: null}}
    expect: {checkouts: [{id: 1, coupon: SPRING15, payable: 68.00}, {id: 2, coupon: null, payable: 35.40}, {id: 3, coupon: null, payable: 12.10}]}

- name: Chooses a wire fee by the size of the amount
  files:
    business-tables.sql: |
      CREATE TABLE wires (id text PRIMARY KEY, amount numeric(14, 2) NOT NULL, fee numeric(6, 2) NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: wireAmount
                  simple: {expression: "${body[amount]}", resultType: java.math.BigDecimal}
              - choice:
                  when:
                    - simple: "${header.wireAmount} >= 10000"
                      steps:
                        - setHeader: {name: fee, constant: "25.00"}
                    - simple: "${header.wireAmount} >= 1000"
                      steps:
                        - setHeader: {name: fee, constant: "7.50"}
                  otherwise:
                    steps:
                      - setHeader: {name: fee, constant: "1.25"}
              - to: "sql:INSERT INTO wires VALUES (:#${body[id]}, :#wireAmount, CAST(:#fee AS numeric))"
  test:
    events:
      - {payload: {id: W-1, amount: "999.99"}}
      - {payload: {id: W-2, amount: "1000.00"}}
      - {payload: {id: W-3, amount: "15000.50"}}
    expect: {wires: [{id: W-1, amount: 999.99, fee: 1.25}, {id: W-2, amount: 1000.00, fee: 7.50}, {id: W-3, amount: 15000.50, fee: 25.00}]}

- name: Maps acquirer response codes to a payment status enum
  files:
    business-tables.sql: |
      CREATE TYPE payment_status AS ENUM ('PENDING', 'APPROVED', 'NO_FUNDS', 'DECLINED');
      CREATE TABLE payments (id int PRIMARY KEY, status payment_status NOT NULL DEFAULT 'PENDING', response_code char(2));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - choice:
                  when:
                    - simple: "${body[code]} == '00'"
                      steps:
                        - setHeader: {name: newStatus, constant: APPROVED}
                    - simple: "${body[code]} in '51,61'"
                      steps:
                        - setHeader: {name: newStatus, constant: NO_FUNDS}
                  otherwise:
                    steps:
                      - setHeader: {name: newStatus, constant: DECLINED}
              - to: "sql:UPDATE payments SET status = CAST(:#newStatus AS payment_status), response_code = :#code WHERE id = :#payment_id"
  test:
    before: {payments: [{id: 1}, {id: 2}, {id: 3}]}
    events:
      - {payload: {payment_id: 1, code: "00"}}
      - {payload: {payment_id: 2, code: "51"}}
      - {payload: {payment_id: 3, code: "05"}}
    expect: {payments: [{id: 1, status: APPROVED, response_code: "00"}, {id: 2, status: NO_FUNDS, response_code: "51"}, {id: 3, status: DECLINED, response_code: "05"}]}

- name: Books an XML credit transfer with an optional remittance text
  refused: "write ${optional(${header.remittance})}"
  advised:
    ":#remittance": ":#${optional(${header.remittance})}"
  files:
    business-tables.sql: |
      CREATE TABLE credits (end_to_end_id text PRIMARY KEY, debtor text NOT NULL, amount numeric(14, 2) NOT NULL, currency char(3) NOT NULL, remittance text);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - convertBodyTo: {type: java.lang.String}
              - setHeader: {name: e2e, xpath: {expression: /CdtTrf/EndToEndId, resultType: java.lang.String}}
              - setHeader: {name: debtor, xpath: {expression: /CdtTrf/Dbtr/Nm, resultType: java.lang.String}}
              - setHeader: {name: amount, xpath: {expression: /CdtTrf/Amt, resultType: java.lang.String}}
              - setHeader: {name: ccy, xpath: {expression: /CdtTrf/Amt/@Ccy, resultType: java.lang.String}}
              - setHeader: {name: remittance, xpath: {expression: /CdtTrf/Ustrd, resultType: java.lang.String}}
              - to: "sql:INSERT INTO credits VALUES (:#e2e, :#debtor, CAST(:#amount AS numeric), :#ccy, NULLIF(:#remittance, ''))"
  test:
    events:
      - {payload: '<CdtTrf><EndToEndId>E-1</EndToEndId><Dbtr><Nm>Quillford Tools</Nm></Dbtr><Amt Ccy="EUR">1520.45</Amt><Ustrd>Invoice 88</Ustrd></CdtTrf>'}
      - {payload: '<CdtTrf><EndToEndId>E-2</EndToEndId><Dbtr><Nm>Varnello Foods</Nm></Dbtr><Amt Ccy="CHF">60.00</Amt></CdtTrf>'}
    expect:
      credits:
        - {end_to_end_id: E-1, debtor: Quillford Tools, amount: 1520.45, currency: EUR, remittance: Invoice 88}
        - {end_to_end_id: E-2, debtor: Varnello Foods, amount: 60.00, currency: CHF, remittance: null}

- name: Splits an XML bank statement into signed entries
  files:
    business-tables.sql: |
      CREATE TABLE statement_entries (statement text, ref text, amount numeric(14, 2) NOT NULL, PRIMARY KEY (statement, ref));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - convertBodyTo: {type: java.lang.String}
              - setHeader: {name: stmt, xpath: {expression: /Stmt/@id, resultType: java.lang.String}}
              - split:
                  xpath: /Stmt/Ntry
                  stopOnException: true
                  steps:
                    - convertBodyTo: {type: java.lang.String}
                    - setHeader: {name: ref, xpath: {expression: /Ntry/@ref, resultType: java.lang.String}}
                    - setHeader: {name: amt, xpath: {expression: /Ntry/Amt, resultType: java.lang.String}}
                    - setHeader: {name: side, xpath: {expression: /Ntry/Ind, resultType: java.lang.String}}
                    - to: "sql:INSERT INTO statement_entries VALUES (:#stmt, :#ref, CAST(:#amt AS numeric) * CASE :#side WHEN 'DBIT' THEN -1 ELSE 1 END)"
  test:
    events:
      - {payload: '<Stmt id="S-9"><Ntry ref="A"><Amt>300.00</Amt><Ind>CRDT</Ind></Ntry><Ntry ref="B"><Amt>45.10</Amt><Ind>DBIT</Ind></Ntry></Stmt>'}
    expect: {statement_entries: [{statement: S-9, ref: A, amount: 300.00}, {statement: S-9, ref: B, amount: -45.10}]}

- name: Loads a CSV payroll with an optional bonus column
  files:
    business-tables.sql: |
      CREATE TABLE payslips (period text, employee_no text, gross numeric(10, 2), tax numeric(10, 2), net numeric(10, 2), PRIMARY KEY (period, employee_no));
    payslip.sql: |
      WITH pay AS (
        SELECT CAST(:#${body[base]} AS numeric) + COALESCE(CAST(NULLIF(:#${body[bonus]}, '') AS numeric), 0) AS gross
      )
      INSERT INTO payslips
      SELECT :#period, :#${body[employee_no]}, gross, round(gross * 0.22, 2), gross - round(gross * 0.22, 2) FROM pay
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  csv: {useMaps: true}
              - split:
                  simple: "${body}"
                  stopOnException: true
                  steps:
                    - to: "sql:file:{{twinbox.topic-dir}}/payslip.sql"
  test:
    events:
      - {payload: "employee_no,base,bonus\nE001,3000.00,250.00\nE002,2800.50,\n", attributes: {period: "2024-06"}}
    expect:
      payslips:
        - {period: "2024-06", employee_no: E001, gross: 3250.00, tax: 715.00, net: 2535.00}
        - {period: "2024-06", employee_no: E002, gross: 2800.50, tax: 616.11, net: 2184.39}

- name: Imports a semicolon price list with decimal commas
  files:
    business-tables.sql: |
      CREATE TABLE supplier_prices (supplier text, sku text, price numeric(10, 2) NOT NULL, PRIMARY KEY (supplier, sku));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  csv: {delimiter: ";"}
              - split:
                  simple: "${body}"
                  stopOnException: true
                  steps:
                    - to: "sql:INSERT INTO supplier_prices VALUES (:#supplier, :#${body[0]}, CAST(replace(:#${body[1]}, ',', '.') AS numeric)) ON CONFLICT (supplier, sku) DO UPDATE SET price = EXCLUDED.price"
  test:
    before: {supplier_prices: [{supplier: Holmwick, sku: BOLT, price: 0.30}]}
    events:
      - {payload: "BOLT;0,35\nDRILL;129,90\n", attributes: {supplier: Holmwick}}
    expect: {supplier_prices: [{supplier: Holmwick, sku: BOLT, price: 0.35}, {supplier: Holmwick, sku: DRILL, price: 129.90}]}

- name: Allocates a loan repayment to interest first in a PL/pgSQL function
  files:
    business-tables.sql: |
      CREATE TABLE loans (id int PRIMARY KEY, principal numeric(14, 2) NOT NULL, interest_due numeric(14, 2) NOT NULL, status text NOT NULL);
      CREATE FUNCTION repay(p_loan int, p_amount numeric) RETURNS numeric LANGUAGE plpgsql AS $$
      DECLARE v_interest numeric; v_left numeric;
      BEGIN
        SELECT least(interest_due, p_amount) INTO STRICT v_interest FROM loans WHERE id = p_loan FOR UPDATE;
        UPDATE loans SET interest_due = interest_due - v_interest, principal = principal - (p_amount - v_interest)
          WHERE id = p_loan RETURNING principal INTO v_left;
        IF v_left <= 0 THEN UPDATE loans SET status = 'REPAID' WHERE id = p_loan; END IF;
        RETURN v_left;
      END $$;
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:SELECT repay(:#${body[loan_id]}, CAST(:#${body[amount]} AS numeric))?outputType=SelectOne"
              - log: "Principal left: ${body}"
  test:
    before: {loans: [{id: 1, principal: 5000, interest_due: 41.67, status: OPEN}, {id: 2, principal: 100, interest_due: 1.50, status: OPEN}]}
    events:
      - {payload: {loan_id: 1, amount: 250}}
      - {payload: {loan_id: 2, amount: 101.50}}
    expect: {loans: [{id: 1, principal: 4791.67, interest_due: 0, status: OPEN}, {id: 2, principal: 0, interest_due: 0, status: REPAID}]}

- name: Inserts wallet movements whose trigger maintains the balance
  files:
    business-tables.sql: |
      CREATE TABLE wallets (id text PRIMARY KEY, balance numeric(12, 2) NOT NULL);
      CREATE TABLE movements (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, event_id text UNIQUE NOT NULL, wallet text NOT NULL, amount numeric(12, 2) NOT NULL);
      CREATE FUNCTION apply_movement() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN
        INSERT INTO wallets VALUES (NEW.wallet, NEW.amount)
          ON CONFLICT (id) DO UPDATE SET balance = wallets.balance + EXCLUDED.balance;
        RETURN NEW;
      END $$;
      CREATE TRIGGER movement_applied AFTER INSERT ON movements FOR EACH ROW EXECUTE FUNCTION apply_movement();
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO movements (event_id, wallet, amount) VALUES (:#outbox_id, :#${body[wallet]}, :#${body[amount]})"
  test:
    events:
      - {payload: {wallet: W1, amount: 50}}
      - {payload: {wallet: W1, amount: -12.35}}
    expect: {wallets: [{id: W1, balance: 37.65}]}

- name: Rates a phone call per started minute by the longest prefix
  files:
    business-tables.sql: |
      CREATE TABLE tariffs (prefix text PRIMARY KEY, per_minute numeric(8, 4) NOT NULL);
      CREATE TABLE rated_calls (id uuid PRIMARY KEY, started_at timestamptz NOT NULL, minutes int NOT NULL, charge numeric(10, 4) NOT NULL);
    rate.sql: |
      WITH tariff AS (
        SELECT per_minute FROM tariffs WHERE :#callee LIKE prefix || '%' ORDER BY length(prefix) DESC LIMIT 1
      ), duration AS (SELECT ceil(:#seconds / 60.0) AS minutes)
      INSERT INTO rated_calls
      SELECT CAST(:#call_id AS uuid), to_timestamp(:#started_epoch), minutes, minutes * per_minute FROM tariff, duration
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - filter:
                  simple: "${body[seconds]} > 0"
                  steps:
                    - to: "sql:file:{{twinbox.topic-dir}}/rate.sql"
  test:
    before: {tariffs: [{prefix: "44", per_minute: 0.02}, {prefix: "447", per_minute: 0.085}]}
    events:
      - {payload: {call_id: 3f2b8c1e-5a4d-4e6f-9b7a-1c2d3e4f5a6b, callee: "447700900123", seconds: 125, started_epoch: 1717243200}}
      - {payload: {call_id: 4f2b8c1e-5a4d-4e6f-9b7a-1c2d3e4f5a6c, callee: "442079460000", seconds: 0, started_epoch: 1717243300}}
    expect: {rated_calls: [{id: 3f2b8c1e-5a4d-4e6f-9b7a-1c2d3e4f5a6b, minutes: 3, charge: 0.255}]}

- name: Authorises card spend against the card's state and limit
  files:
    business-tables.sql: |
      CREATE TABLE cards (id text PRIMARY KEY, limit_cents bigint NOT NULL, used_cents bigint NOT NULL, blocked boolean NOT NULL);
      CREATE TABLE authorisations (id text PRIMARY KEY, approved boolean NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:SELECT limit_cents - used_cents AS available, blocked FROM cards WHERE id = :#card_id FOR UPDATE?outputType=SelectOne&outputHeader=card"
              - choice:
                  when:
                    - simple: "${header.card[blocked]} == false && ${header.card[available]} >= ${body[cents]}"
                      steps:
                        - to: "sql:UPDATE cards SET used_cents = used_cents + :#cents WHERE id = :#card_id"
                        - to: "sql:INSERT INTO authorisations VALUES (:#auth_id, true)"
                  otherwise:
                    steps:
                      - to: "sql:INSERT INTO authorisations VALUES (:#auth_id, false)"
  test:
    before: {cards: [{id: C1, limit_cents: 100000, used_cents: 90000, blocked: false}, {id: C2, limit_cents: 50000, used_cents: 0, blocked: true}]}
    events:
      - {payload: {auth_id: A1, card_id: C1, cents: 4500}}
      - {payload: {auth_id: A2, card_id: C1, cents: 20000}}
      - {payload: {auth_id: A3, card_id: C2, cents: 100}}
    expect:
      cards: [{id: C1, used_cents: 94500}, {id: C2, used_cents: 0}]
      authorisations: [{id: A1, approved: true}, {id: A2, approved: false}, {id: A3, approved: false}]

- name: Revalues stock at weighted average cost with MERGE
  files:
    business-tables.sql: |
      CREATE TABLE stock (sku text PRIMARY KEY, qty int NOT NULL, avg_cost numeric(12, 4) NOT NULL);
    receive.sql: |
      MERGE INTO stock s
      USING (SELECT CAST(:#sku AS text) AS sku, CAST(:#qty AS int) AS qty, CAST(:#unit_cost AS numeric) AS cost) r
      ON s.sku = r.sku
      WHEN MATCHED THEN UPDATE SET qty = s.qty + r.qty, avg_cost = (s.qty * s.avg_cost + r.qty * r.cost) / (s.qty + r.qty)
      WHEN NOT MATCHED THEN INSERT (sku, qty, avg_cost) VALUES (r.sku, r.qty, r.cost)
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/receive.sql"
  test:
    before: {stock: [{sku: LAMP, qty: 10, avg_cost: 12.00}]}
    events:
      - {payload: {sku: LAMP, qty: 20, unit_cost: 13.00}}
      - {payload: {sku: DESK, qty: 2, unit_cost: 89.90}}
    expect: {stock: [{sku: DESK, qty: 2, avg_cost: 89.90}, {sku: LAMP, qty: 30, avg_cost: 12.6667}]}

- name: Builds an instalment schedule with the remainder in the last instalment
  files:
    business-tables.sql: |
      CREATE TABLE instalments (plan text, seq smallint, due_on date NOT NULL, cents bigint NOT NULL, PRIMARY KEY (plan, seq));
    schedule.sql: |
      WITH p AS (SELECT :#total_cents::bigint AS total, :#months::int AS n, :#first_due::date AS first_due)
      INSERT INTO instalments
      SELECT :#plan, i, (first_due + make_interval(months => i - 1))::date,
             total / n + CASE WHEN i = n THEN total % n ELSE 0 END
      FROM p, generate_series(1, p.n) AS i
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/schedule.sql"
  test:
    events:
      - {payload: {plan: PL-1, total_cents: 10000, months: 3, first_due: "2024-01-31"}}
    expect:
      instalments:
        - {plan: PL-1, seq: 1, due_on: "2024-01-31", cents: 3333}
        - {plan: PL-1, seq: 2, due_on: "2024-02-29", cents: 3333}
        - {plan: PL-1, seq: 3, due_on: "2024-03-31", cents: 3334}

- name: Posts a journal from the raw JSON in one statement
  files:
    business-tables.sql: |
      CREATE TABLE journals (id serial PRIMARY KEY, ref text UNIQUE NOT NULL, raw jsonb NOT NULL);
      CREATE TABLE postings (journal_id int REFERENCES journals, account text, debit numeric(14, 2) NOT NULL, credit numeric(14, 2) NOT NULL, PRIMARY KEY (journal_id, account));
    post.sql: |
      WITH doc AS (SELECT CAST(:#${body} AS jsonb) AS j),
      head AS (INSERT INTO journals (ref, raw) SELECT j ->> 'ref', j FROM doc RETURNING id, raw)
      INSERT INTO postings
      SELECT head.id, l.account, COALESCE(l.debit, 0), COALESCE(l.credit, 0)
      FROM head, jsonb_to_recordset(head.raw -> 'lines') AS l(account text, debit numeric, credit numeric)
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - convertBodyTo: {type: java.lang.String, charset: UTF-8}
              - to: "sql:file:{{twinbox.topic-dir}}/post.sql"
  test:
    events:
      - {payload: {ref: J-1, lines: [{account: "1200", debit: 119.00}, {account: "3800", credit: 19.00}, {account: "4000", credit: 100.00}]}}
    expect:
      journals: [{ref: J-1}]
      postings: [{account: "1200", debit: 119.00, credit: 0}, {account: "3800", debit: 0, credit: 19.00}, {account: "4000", debit: 0, credit: 100.00}]

- name: Patches only the credit terms that the event gives
  refused: "write ${optional(${body[on_hold]})}"
  advised:
    ":#${body[credit_limit]}": ":#${optional(${body[credit_limit]})}"
    ":#${body[net_days]}": ":#${optional(${body[net_days]})}"
    ":#${body[on_hold]}": ":#${optional(${body[on_hold]})}"
    "patch.sql": "patch.sql?allowNoRows=true"
  files:
    business-tables.sql: |
      CREATE TABLE credit_terms (customer text PRIMARY KEY, credit_limit numeric(12, 2) NOT NULL, net_days smallint NOT NULL, on_hold boolean NOT NULL, version int NOT NULL);
    patch.sql: |
      UPDATE credit_terms
      SET credit_limit = COALESCE(CAST(:#${body[credit_limit]} AS numeric), credit_limit),
          net_days = COALESCE(CAST(:#${body[net_days]} AS smallint), net_days),
          on_hold = COALESCE(CAST(:#${body[on_hold]} AS boolean), on_hold),
          version = :#${body[version]}
      WHERE customer = :#${body[customer]} AND version < :#${body[version]}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/patch.sql"
  test:
    before: {credit_terms: [{customer: Ostrelle, credit_limit: 5000, net_days: 30, on_hold: false, version: 1}]}
    events:
      - {payload: {customer: Ostrelle, version: 3, credit_limit: 7500.50, net_days: null}}
      - {payload: {customer: Ostrelle, version: 2, credit_limit: 100}}
    expect: {credit_terms: [{customer: Ostrelle, credit_limit: 7500.50, net_days: 30, on_hold: false, version: 3}]}

- name: Defaults a top-up's currency and adds a bonus for larger app top-ups
  files:
    business-tables.sql: |
      CREATE TABLE topups (id int PRIMARY KEY, currency char(3) NOT NULL, amount numeric(8, 2) NOT NULL, bonus numeric(8, 2) NOT NULL DEFAULT 0);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - filter:
                  simple: "${header.currency} == null"
                  steps:
                    - setHeader: {name: currency, constant: EUR}
              - to: "sql:INSERT INTO topups (id, currency, amount) VALUES (:#${body[id]}, :#${header.currency}, :#${body[amount]})"
              - filter:
                  simple: "${header.channel} == 'app' && ${body[amount]} >= 20"
                  steps:
                    - to: "sql:UPDATE topups SET bonus = round(amount * 0.10, 2) WHERE id = :#${body[id]}"
  test:
    events:
      - {payload: {id: 1, amount: 25.50}, attributes: {channel: app}}
      - {payload: {id: 2, amount: 10}, attributes: {channel: app, currency: GBP}}
      - {payload: {id: 3, amount: 50}}
    expect: {topups: [{id: 1, currency: EUR, amount: 25.50, bonus: 2.55}, {id: 2, currency: GBP, amount: 10, bonus: 0}, {id: 3, currency: EUR, amount: 50, bonus: 0}]}

- name: Caps a refund at what is left of the charge
  files:
    business-tables.sql: |
      CREATE TABLE charges (id text PRIMARY KEY, amount numeric(10, 2) NOT NULL, refunded numeric(10, 2) NOT NULL, status text NOT NULL);
      CREATE TABLE refunds (id text PRIMARY KEY, charge_id text REFERENCES charges, amount numeric(10, 2) NOT NULL);
    refund.sql: |
      WITH granted AS (
        INSERT INTO refunds
        SELECT :#${body[refund][id]}, id, least(CAST(:#${body[refund][amount]} AS numeric), amount - refunded)
        FROM charges WHERE id = :#${body[charge_id]} AND refunded < amount
        RETURNING charge_id, amount
      )
      UPDATE charges c SET refunded = c.refunded + g.amount,
        status = CASE WHEN c.refunded + g.amount = c.amount THEN 'REFUNDED' ELSE 'PART_REFUNDED' END
      FROM granted g WHERE c.id = g.charge_id
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:file:{{twinbox.topic-dir}}/refund.sql"
  test:
    before: {charges: [{id: CH-1, amount: 60.00, refunded: 15.50, status: PART_REFUNDED}]}
    events:
      - {payload: {charge_id: CH-1, refund: {id: R-2, amount: 50.00}}}
    expect:
      charges: [{id: CH-1, refunded: 60.00, status: REFUNDED}]
      refunds: [{id: R-2, charge_id: CH-1, amount: 44.50}]

- name: Stores a batch of exchange rates with one JDBC batch
  files:
    business-tables.sql: |
      CREATE TABLE rates (base char(3), quote char(3), rate numeric(18, 8) NOT NULL, PRIMARY KEY (base, quote));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader: {name: base, simple: "${body[base]}"}
              - setBody: {simple: "${body[rates]}"}
              - to: "sql:INSERT INTO rates VALUES (:#base, :#quote, :#rate) ON CONFLICT (base, quote) DO UPDATE SET rate = EXCLUDED.rate?batch=true"
  test:
    before: {rates: [{base: EUR, quote: USD, rate: 1.07}]}
    events:
      - {payload: {base: EUR, rates: [{quote: JPY, rate: 169.52}, {quote: USD, rate: 1.08435}]}}
    expect: {rates: [{base: EUR, quote: JPY, rate: 169.52}, {base: EUR, quote: USD, rate: 1.08435}]}

- name: Settles a list of invoices and records the payout less commission
  files:
    business-tables.sql: |
      CREATE TABLE invoices (id int PRIMARY KEY, amount numeric(12, 2) NOT NULL, payout text);
      CREATE TABLE payouts (id text PRIMARY KEY, invoice_count int NOT NULL, net numeric(12, 2) NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader: {name: payoutId, simple: "${body[payout_id]}"}
              - setHeader: {name: ids, simple: "${body[invoice_ids]}"}
              - to: "sql:UPDATE invoices SET payout = :#payoutId WHERE payout IS NULL AND id IN (:#in:ids)"
              - to: "sql:SELECT count(*) AS n, COALESCE(sum(amount), 0) AS gross FROM invoices WHERE payout = :#payoutId"
              - to: "sql:INSERT INTO payouts VALUES (:#payoutId, :#${body[0][n]}, round(:#${body[0][gross]} * 0.975, 2))"
  test:
    before: {invoices: [{id: 1, amount: 100.00}, {id: 2, amount: 250.40}, {id: 3, amount: 75.00}]}
    events:
      - {payload: {payout_id: PO-1, invoice_ids: [1, 2]}}
    expect:
      invoices: [{id: 1, payout: PO-1}, {id: 2, payout: PO-1}, {id: 3, payout: null}]
      payouts: [{id: PO-1, invoice_count: 2, net: 341.64}]

- name: Accrues daily interest on each savings account in credit
  files:
    business-tables.sql: |
      CREATE TABLE savings (id int PRIMARY KEY, product text NOT NULL, balance numeric(14, 2) NOT NULL, annual_rate numeric(6, 4) NOT NULL);
      CREATE TABLE accruals (account_id int, day date, interest numeric(12, 4) NOT NULL, PRIMARY KEY (account_id, day));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setProperty: {name: day, simple: "${body[business_date]}"}
              - to: "sql:SELECT id, balance, annual_rate FROM savings WHERE product = :#${body[product]} AND balance > 0 ORDER BY id"
              - split:
                  simple: "${body}"
                  stopOnException: true
                  steps:
                    - to: "sql:INSERT INTO accruals VALUES (:#id, CAST(:#${exchangeProperty.day} AS date), round(:#balance * :#annual_rate / 365, 4)) ON CONFLICT DO NOTHING"
  test:
    before:
      savings:
        - {id: 1, product: FLEX, balance: 10000, annual_rate: 0.0365}
        - {id: 2, product: FLEX, balance: 2500, annual_rate: 0.02}
        - {id: 3, product: FLEX, balance: 0, annual_rate: 0.02}
    events:
      - {payload: {product: FLEX, business_date: "2024-07-01"}}
    expect: {accruals: [{account_id: 1, day: "2024-07-01", interest: 1.0}, {account_id: 2, day: "2024-07-01", interest: 0.137}]}

- name: Parks a receipt with an unknown reference in suspense
  files:
    business-tables.sql: |
      CREATE TABLE bills (id int PRIMARY KEY, reference text UNIQUE NOT NULL, outstanding numeric(12, 2) NOT NULL);
      CREATE TABLE suspense (receipt text PRIMARY KEY, amount numeric(12, 2) NOT NULL, note text NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:SELECT id FROM bills WHERE reference = upper(trim(:#reference))?outputType=SelectOne&outputHeader=billId"
              - choice:
                  when:
                    - simple: "${header.billId} != null"
                      steps:
                        - to: "sql:UPDATE bills SET outstanding = outstanding - CAST(:#amount AS numeric) WHERE id = :#billId"
                  otherwise:
                    steps:
                      - setHeader: {name: note, simple: "No bill for ${body[reference]} from ${body[payer]}"}
                      - to: "sql:INSERT INTO suspense VALUES (:#receipt, :#amount, :#note)"
  test:
    before: {bills: [{id: 1, reference: RF-100, outstanding: 89.90}]}
    events:
      - {payload: {receipt: X1, reference: " rf-100 ", payer: Tessivane Ltd, amount: 40.00}}
      - {payload: {receipt: X2, reference: RF-999, payer: Corvantia Ltd, amount: 15.25}}
    expect:
      bills: [{id: 1, outstanding: 49.90}]
      suspense: [{receipt: X2, amount: 15.25, note: No bill for RF-999 from Corvantia Ltd}]

- name: Draws data usage from the bundle and bills the overage per started megabyte
  files:
    business-tables.sql: |
      CREATE TABLE bundles (subscriber text PRIMARY KEY, bytes_left bigint NOT NULL, price_per_mb numeric(6, 4) NOT NULL, overage numeric(10, 2) NOT NULL);
    usage.sql: |
      UPDATE bundles
      SET bytes_left = greatest(bytes_left - :#usedBytes, 0),
          overage = overage + round(ceil(greatest(:#usedBytes - bytes_left, 0) / 1000000.0) * price_per_mb, 2)
      WHERE subscriber = :#subscriber
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - setHeader:
                  name: usedBytes
                  simple: {expression: "${body[bytes]}", resultType: java.lang.Long}
              - to: "sql:file:{{twinbox.topic-dir}}/usage.sql"
  test:
    before: {bundles: [{subscriber: "00417", bytes_left: 5000000000, price_per_mb: 0.015, overage: 0}]}
    events:
      - {payload: {bytes: 4000000000}, attributes: {subscriber: "00417"}}
      - {payload: {bytes: "1249500000"}, attributes: {subscriber: "00417"}}
    expect: {bundles: [{subscriber: "00417", bytes_left: 0, overage: 3.75}]}

- name: Earns and redeems loyalty points in sub-routes chosen by the type attribute
  files:
    business-tables.sql: |
      CREATE TABLE members (id int PRIMARY KEY, points int NOT NULL CHECK (points >= 0), store_credit numeric(10, 2) NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - choice:
                  when:
                    - {simple: "${header.type} == 'purchase'", steps: [{to: "direct:earn"}]}
                    - {simple: "${header.type} == 'redemption'", steps: [{to: "direct:redeem"}]}
      - route:
          from:
            uri: direct:earn
            steps:
              - to: "sql:UPDATE members SET points = points + floor(CAST(:#total AS numeric)) * 2 WHERE id = :#member"
      - route:
          from:
            uri: direct:redeem
            steps:
              - to: "sql:UPDATE members SET points = points - :#points, store_credit = store_credit + :#points / 100.0 WHERE id = :#member"
  test:
    before: {members: [{id: 5, points: 400, store_credit: 0}]}
    events:
      - {payload: {member: 5, total: 59.99}, attributes: {type: purchase}}
      - {payload: {member: 5, points: 250}, attributes: {type: redemption}}
      - {payload: {member: 5}, attributes: {type: newsletter}}
    expect: {members: [{id: 5, points: 268, store_credit: 2.50}]}

- name: Decides a loan application by score and prices it from a range table
  files:
    business-tables.sql: |
      CREATE TABLE rate_bands (id int PRIMARY KEY, min_score int NOT NULL, max_score int NOT NULL, apr numeric(5, 2) NOT NULL);
      CREATE TABLE applications (id text PRIMARY KEY, decision text NOT NULL, apr numeric(5, 2), decided_at timestamptz NOT NULL DEFAULT now());
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - choice:
                  when:
                    - simple: "${body[score]} == null || ${body[amount]} > 50000"
                      steps:
                        - to: "sql:INSERT INTO applications (id, decision) VALUES (:#id, 'REVIEW')"
                    - simple: "${body[score]} range '600..850'"
                      steps:
                        - to: "sql:INSERT INTO applications (id, decision, apr) SELECT :#id, 'APPROVED', apr FROM rate_bands WHERE :#score BETWEEN min_score AND max_score"
                  otherwise:
                    steps:
                      - to: "sql:INSERT INTO applications (id, decision) VALUES (:#id, 'DECLINED')"
  test:
    before: {rate_bands: [{id: 1, min_score: 600, max_score: 719, apr: 11.90}, {id: 2, min_score: 720, max_score: 850, apr: 6.45}]}
    events:
      - {payload: {id: L-1, score: 745, amount: 12000}}
      - {payload: {id: L-2, score: 540, amount: 3000}}
      - {payload: {id: L-3, amount: 8000}}
      - {payload: {id: L-4, score: 800, amount: 75000}}
    expect: {applications: [{id: L-1, decision: APPROVED, apr: 6.45}, {id: L-2, decision: DECLINED, apr: null}, {id: L-3, decision: REVIEW, apr: null}, {id: L-4, decision: REVIEW, apr: null}]}
