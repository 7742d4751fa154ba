package io.twinbox.operate;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.twinbox.database.SqlResources;
import java.util.stream.Stream;

/** A way in which commands and operations differ. The table traits.txt says who has which. */
public enum Trait {
  /** It runs in the consumer's database. */
  INBOX,
  /** It runs in the outbox's database. */
  OUTBOX,
  /** It reads both databases. */
  BOTH,
  /** It shows what a consumer has received, which the outbox's database cannot tell. */
  FOLLOWS_EVENTS,
  /** It ignores --topic and --consumer. */
  WHOLE_DATABASE,
  /** Its SQL needs a topic. If none is selected, it runs once for each topic. */
  EACH_TOPIC,
  /** It is a command that accepts --topic and --consumer, as all operations do. */
  SELECTABLE,
  /** It reads the selected folder's files, so names from the database are not enough. */
  NEEDS_FOLDER,
  /** Without a consumer, it would act on every topic. */
  NEEDS_CONSUMER,
  /** It needs twinbox.consume.key. With a wrong key, an event could be applied twice. */
  NEEDS_KEY,
  /** It needs twinbox.source, which a consumer's folder lacks. */
  NEEDS_SOURCE,
  /** It needs --source if the topic has several queries. */
  ONE_QUERY,
  /** Another process carries it out, so it has the option --wait. */
  AWAITABLE,
  /** It is a repair that cannot be undone, so it must not cover more than the operator has seen. */
  IRREVERSIBLE,
  /** Without --ids, it leaves out messages that are still failing. */
  ONLY_DEAD_LETTERS;

  private static final SetMultimap<String, Trait> TABLE = HashMultimap.create();

  static {
    SqlResources.read("io/twinbox/operate/traits.txt")
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" +"))
        .forEach(row -> TABLE.putAll(row[0], Stream.of(row).skip(1).map(Trait::valueOf).toList()));
  }

  public boolean appliesTo(String command) {
    return TABLE.containsEntry(command, this)
        || TABLE.containsEntry(command.replaceFirst("-.*", "-*"), this);
  }
}
