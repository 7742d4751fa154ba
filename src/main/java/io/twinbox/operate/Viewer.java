package io.twinbox.operate;

import io.twinbox.errors.SqlState;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.management.ObjectName;
import javax.sql.DataSource;
import org.jolokia.server.core.service.api.Restrictor;
import org.jolokia.server.core.util.HttpMethod;
import org.jolokia.server.core.util.RequestType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionTemplate;

/** Enforces read-only access for console users who have the role viewer. */
final class Viewer {

  private static final Pattern AUDITED = Pattern.compile("(?i)twinbox_audit_add|audited_look");

  private Viewer() {}

  static boolean isCurrentUser() {
    Authentication login = SecurityContextHolder.getContext().getAuthentication();
    return login != null
        && AuthorityUtils.authorityListToSet(login.getAuthorities()).contains(People.VIEWER);
  }

  /** Returns whether a read-only user is asking to change data or to see a payload. */
  static boolean isRefused(SqlFile operation) {
    return isCurrentUser() && (AUDITED.matcher(operation.sql()).find() || operation.isRepair());
  }

  /** Runs an operation. Read-only users get a read-only transaction, in case the SQL writes. */
  static <T> T guard(SqlFile operation, DataSource dataSource, Supplier<T> run) {
    if (!isCurrentUser()) {
      return run.get();
    }
    if (isRefused(operation)) {
      throw refusal();
    }
    JdbcTransactionManager manager = new JdbcTransactionManager(dataSource);
    manager.setEnforceReadOnly(true);
    TransactionTemplate readOnly = new TransactionTemplate(manager);
    readOnly.setReadOnly(true);
    try {
      return readOnly.execute(transaction -> {
        transaction.setRollbackOnly();
        return run.get();
      });
    } catch (RuntimeException e) {
      // Look at the original error. The pool closes a connection that refuses a write, so the
      // rollback fails too.
      Throwable first = e instanceof TransactionSystemException t ? t.getOriginalException() : e;
      throw SqlState.isReadOnly(first) ? refusal() : e;
    }
  }

  private static SecurityException refusal() {
    return new SecurityException(
        "%s has read-only access. Only the people in twinbox.operate.operators may make changes and see payloads."
            .formatted(JmxOperations.login()));
  }

  /**
   * Restricts the JMX requests that read-only users can make through Jolokia. With {@code
   * mayTrace}, everybody else may also use Hawtio's tab Trace.
   */
  record Restricted(Restrictor policy, boolean mayTrace) implements Restrictor {

    private static final Set<RequestType> TYPES =
        Set.of(RequestType.VERSION, RequestType.LIST, RequestType.SEARCH, RequestType.READ);

    /**
     * The JMX operations that read-only users may invoke, by MBean domain and type. Camel's other
     * operations for dumping routes are left out, because they can show the values of secrets.
     */
    private static final Map<String, Set<String>> OPERATIONS =
        Map.of(
            "io.twinbox:Console", Set.of("describe", "run", "otherTopics"),
            "org.apache.camel:context", Set.of("dumpRoutesAsXml()", "dumpRoutesStatsAsXml"),
            "org.apache.camel:services", Set.of("browse()"),
            "org.apache.camel:routes", Set.of("dumpRouteAsXml()", "dumpRouteStatsAsXml()"));

    private static final Set<String> TRACE_OPERATIONS =
        Set.of("setEnabled", "dumpAllTracedMessagesAsXml()");

    private boolean isOpenTracer(ObjectName bean) {
      return mayTrace && !isCurrentUser() && "BacklogTracer".equals(bean.getKeyProperty("name"));
    }

    @Override
    public boolean isOperationAllowed(ObjectName bean, String operation) {
      String kind = bean.getDomain() + ":" + bean.getKeyProperty("type");
      if (isCurrentUser() && !OPERATIONS.getOrDefault(kind, Set.of()).contains(operation)) {
        // Throw instead of returning false, so that Hawtio shows the reason to the user.
        throw refusal();
      }
      // With arguments, these can replace each {{setting}} in a route with its secret value.
      if (operation.matches("(?s)dumpRoutes?As(?!\\w+\\(\\)$).*")) {
        return false;
      }
      return (isOpenTracer(bean) && TRACE_OPERATIONS.contains(operation))
          || policy.isOperationAllowed(bean, operation);
    }

    @Override
    public boolean isAttributeWriteAllowed(ObjectName bean, String attribute) {
      return (isOpenTracer(bean) && attribute.startsWith("Body"))
          || (!isCurrentUser() && policy.isAttributeWriteAllowed(bean, attribute));
    }

    @Override
    public boolean isTypeAllowed(RequestType type) {
      return (!isCurrentUser() || TYPES.contains(type)) && policy.isTypeAllowed(type);
    }

    @Override
    public boolean isAttributeReadAllowed(ObjectName bean, String attribute) {
      return policy.isAttributeReadAllowed(bean, attribute);
    }

    @Override
    public boolean isHttpMethodAllowed(HttpMethod method) {
      return policy.isHttpMethodAllowed(method);
    }

    @Override
    public boolean isRemoteAccessAllowed(String... hostOrAddress) {
      return policy.isRemoteAccessAllowed(hostOrAddress);
    }

    @Override
    public boolean isOriginAllowed(String origin, boolean onlyIfStrict) {
      return policy.isOriginAllowed(origin, onlyIfStrict);
    }

    @Override
    public boolean isObjectNameHidden(ObjectName bean) {
      return !isOpenTracer(bean) && policy.isObjectNameHidden(bean);
    }

    @Override
    public boolean ignoreScheme() {
      return policy.ignoreScheme();
    }
  }
}
