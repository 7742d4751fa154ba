package io.twinbox.local.pubsub;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The messages of one subscription. They are delivered to the open streams, and redelivered after a
 * nack or an expired ack deadline.
 *
 * <p>Messages with the same ordering key form a group; a message without a key is a group of its
 * own. A group is delivered to one stream at a time. When a message is redelivered, so are the
 * later ones of its group, even if they were acknowledged, as in the real service.
 */
final class SubscriptionQueue {

  private static final class Entry {
    final PubsubMessage message;
    final Group group;
    String ackId;
    long deadline;
    boolean acknowledged;
    boolean repeated;

    Entry(PubsubMessage message, Group group) {
      this.message = message;
      this.group = group;
    }
  }

  private static final class Group {
    final String key;
    final List<Entry> entries = new ArrayList<>(1);

    /** How many of the entries, from the first, have been delivered to {@link #stream}. */
    int out;

    StreamingPull stream;
    boolean ready;

    Group(String key) {
      this.key = key;
    }
  }

  private static final AtomicLong LAST_ACK_ID = new AtomicLong();

  private final Behaviour faults;
  private final Map<String, Group> keys = new HashMap<>();
  private final ArrayDeque<Group> ready = new ArrayDeque<>();
  private final Map<String, Entry> leases = new HashMap<>();
  private final List<StreamingPull> streams = new ArrayList<>();
  private volatile Subscription settings;
  private int size;

  SubscriptionQueue(Subscription settings, Behaviour faults) {
    this.settings = settings;
    this.faults = faults;
  }

  Subscription settings() {
    return settings;
  }

  /** Detaches the subscription, so that a new topic of the same name does not feed it. */
  void topicDeleted() {
    settings = settings.toBuilder().setTopic("_deleted-topic_").build();
  }

  /** Messages not yet acknowledged. */
  synchronized int size() {
    return size;
  }

  synchronized void add(List<PubsubMessage> messages) {
    for (PubsubMessage message : messages) {
      String key = settings.getEnableMessageOrdering() ? message.getOrderingKey() : "";
      Group group = key.isEmpty() ? new Group("") : keys.computeIfAbsent(key, Group::new);
      group.entries.add(new Entry(message, group));
      size++;
      offer(group);
    }
    deliver();
  }

  synchronized void open(StreamingPull stream) {
    streams.add(stream);
    deliver();
  }

  /** The stream's messages stay leased, because its client may still acknowledge them. */
  synchronized void close(StreamingPull stream) {
    streams.remove(stream);
  }

  /** Ignores late acknowledgements. */
  synchronized void acknowledge(List<String> ackIds) {
    for (String ackId : ackIds) {
      Entry entry = endLease(ackId);
      if (entry == null) {
        continue;
      }
      entry.acknowledged = true;
      if (!entry.repeated && faults.redeliversAcknowledged(entry.message)) {
        redeliver(entry);
      }
      removeAcknowledged(entry.group);
    }
    deliver();
  }

  /**
   * @param seconds from now; 0 is a nack
   */
  synchronized void modifyAckDeadline(List<String> ackIds, int seconds) {
    for (String ackId : ackIds) {
      Entry entry = leases.get(ackId);
      if (entry != null && seconds > 0) {
        faults.count(Behaviour.Event.EXTENDED);
        entry.deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
      } else if (entry != null) {
        faults.count(Behaviour.Event.NACKED);
        returnToQueue(entry);
      }
    }
    deliver();
  }

  /** Called many times a second. */
  synchronized void takeBackExpired() {
    long now = System.nanoTime();
    for (Entry entry : List.copyOf(leases.values())) {
      // It may have returned to the queue with an earlier message of its key.
      if (entry.deadline - now <= 0 && leases.containsKey(entry.ackId)) {
        faults.count(Behaviour.Event.EXPIRED);
        returnToQueue(entry);
      }
    }
    deliver();
  }

  synchronized void expireLeases() {
    leases.values().forEach(entry -> entry.deadline = System.nanoTime());
    takeBackExpired();
  }

  synchronized List<StreamingPull> streams() {
    return List.copyOf(streams);
  }

  /** Delivers to each stream in turn, one message at a time, while any has room. */
  synchronized void deliver() {
    if (!ready.isEmpty()) {
      Collections.rotate(streams, 1);
    }
    boolean delivered = true;
    while (delivered && !ready.isEmpty()) {
      delivered = false;
      for (StreamingPull stream : streams) {
        Group group = stream.hasRoom() ? next(stream) : null;
        if (group != null) {
          deliver(group, stream);
          delivered = true;
        }
      }
    }
    streams.forEach(StreamingPull::flush);
  }

  private Group next(StreamingPull stream) {
    for (Iterator<Group> groups = ready.iterator(); groups.hasNext(); ) {
      Group group = groups.next();
      if (group.stream == null || group.stream == stream) {
        groups.remove();
        group.ready = false;
        return group;
      }
    }
    return null;
  }

  private void deliver(Group group, StreamingPull stream) {
    Entry entry = group.entries.get(group.out++);
    group.stream = stream;
    entry.ackId = Long.toString(LAST_ACK_ID.incrementAndGet(), 36);
    entry.deadline = System.nanoTime() + stream.ackDeadline().toNanos();
    leases.put(entry.ackId, entry);
    faults.count(Behaviour.Event.DELIVERED);
    stream.send(
        ReceivedMessage.newBuilder().setAckId(entry.ackId).setMessage(entry.message).build());
    offer(group);
    if (group.key.isEmpty() && !entry.repeated && faults.deliversTwice(entry.message)) {
      Group duplicate = new Group("");
      duplicate.entries.add(new Entry(entry.message, duplicate));
      duplicate.entries.get(0).repeated = true;
      duplicate.ready = true;
      ready.addFirst(duplicate);
      size++;
    }
  }

  private void offer(Group group) {
    if (!group.ready && group.out < group.entries.size()) {
      group.ready = true;
      ready.add(group);
    }
  }

  private Entry endLease(String ackId) {
    Entry entry = leases.remove(ackId);
    if (entry != null) {
      entry.group.stream.settled(entry.message);
    }
    return entry;
  }

  private void redeliver(Entry entry) {
    List<Entry> group = entry.group.entries;
    group.subList(group.indexOf(entry), entry.group.out).forEach(later -> later.repeated = true);
    returnToQueue(entry);
  }

  /** Also returns the later messages of its key that were delivered. */
  private void returnToQueue(Entry entry) {
    Group group = entry.group;
    int first = group.entries.indexOf(entry);
    for (Entry later : group.entries.subList(first, group.out)) {
      endLease(later.ackId);
      later.acknowledged = false;
    }
    group.out = first;
    removeAcknowledged(group);
    offer(group);
  }

  /** Keeps an acknowledged message while an earlier one of its key may be redelivered. */
  private void removeAcknowledged(Group group) {
    int gone = 0;
    while (gone < group.out && group.entries.get(gone).acknowledged) {
      gone++;
    }
    group.entries.subList(0, gone).clear();
    group.out -= gone;
    size -= gone;
    if (group.out == 0) {
      group.stream = null;
    }
    if (group.entries.isEmpty()) {
      keys.remove(group.key);
    }
  }
}
