package io.twinbox.command.cli;

import com.google.common.base.Throwables;
import io.twinbox.errors.Causes;
import io.twinbox.errors.DatabaseFailure;
import io.twinbox.errors.StartupException;
import io.twinbox.errors.UnreachableException;
import java.nio.file.Path;
import org.springframework.core.env.Environment;

/** Lets the commands {@code check} and {@code test} continue after one folder has failed. */
public final class FolderFailure {

  private FolderFailure() {}

  /** Describes a mistake in the folder's files. Rethrows other failures, such as an outage. */
  public static String describe(Path folder, Throwable failure, Environment environment) {
    if (failure instanceof StartupException
        || failure instanceof IllegalArgumentException && failure.getMessage() != null) {
      return failure.getMessage();
    }
    if (DatabaseFailure.of(failure, environment).advice() != null
        || failure instanceof UnreachableException) {
      Throwables.throwIfUnchecked(failure);
      throw new IllegalStateException(failure);
    }
    return folder + ": " + Causes.describe(failure);
  }
}
