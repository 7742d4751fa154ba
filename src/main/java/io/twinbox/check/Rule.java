package io.twinbox.check;

import com.google.common.base.CaseFormat;
import io.twinbox.call.walk.Request;
import io.twinbox.produce.query.QueryModel;
import io.twinbox.project.Project;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.LoadedSteps;
import io.twinbox.route.RouteCopy;
import java.util.List;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * One kind of mistake. A rule overrides the methods for what it looks at, and is listed in {@link
 * Rules}. It is named after its class. Its comment has a refused and an accepted example, which
 * RulesTest runs, and begins with its line in docs/rules.md.
 */
interface Rule {

  /** A rule that errs on the safe side, so that `on purpose` can waive it. All others are exact. */
  interface Waivable extends Rule {}

  default String name() {
    return CaseFormat.UPPER_CAMEL.to(CaseFormat.LOWER_HYPHEN, getClass().getSimpleName());
  }

  /** Compares folders with each other. */
  default void project(Project project, Report report) {}

  /** Looks at the settings and files of a folder that runs these route sets. */
  default void files(ConfigurableEnvironment settings, List<String> routeSets, Report report) {}

  /** Like {@link #files}, for what a pod finds in other ways, because it is told what to run. */
  default void folder(ConfigurableEnvironment settings, List<String> routeSets, Report report) {}

  default void query(QueryModel query, Report report) {}

  default void consumer(ConsumerFolder consumer, Report report) {}

  default void copy(RouteCopy copy, Report report) {}

  default void steps(LoadedSteps loaded, Report report) {}

  /** Looks at the call of a consumer whose routes have no other mistake. */
  default void call(ConsumerFolder consumer, Report report) {
    consumer.requests().forEach(request -> request(request, report));
  }

  default void request(Request request, Report report) {}
}
