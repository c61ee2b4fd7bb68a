package io.paceline.wan.engine;

import static java.util.Objects.requireNonNullElse;

import io.paceline.common.memory.FairBudget;
import io.paceline.wan.engine.WanMessage.Subscribe;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The local copy of a topic and its subscribers. Populated by {@link Exports} or an {@link
 * Upstream}.
 */
final class Topic {
  final TopicName name;

  private final FairBudget<String> budget;
  private final String opener;
  private final Map<Link, Subscriber> subscribers = new LinkedHashMap<>();
  private @Nullable Runnable importer;
  private @Nullable Copy copy;
  private long chargedBytes;

  /**
   * Creates a topic with no content yet. Its memory is charged to {@code opener}, the peer that
   * first requested it.
   */
  Topic(TopicName name, FairBudget<String> budget, String opener) {
    this.name = name;
    this.budget = budget;
    this.opener = opener;
  }

  boolean hasCopy() {
    return copy != null;
  }

  /** Returns the copy, or an empty one if there is none yet. */
  Copy copy() {
    return requireNonNullElse(copy, Copy.EMPTY);
  }

  void publish(Copy next) {
    if (!next.equals(copy)) {
      copy = next;
      subscribers().forEach(each -> each.onChanged(next));
      notifyImporter();
    }
  }

  /** Sets the listener for the local member's import. Pass null when the import ends. */
  void setImporter(@Nullable Runnable listener) {
    importer = listener;
  }

  void notifyImporter() {
    if (importer != null) {
      importer.run();
    }
  }

  Collection<Subscriber> subscribers() {
    return subscribers.values();
  }

  Subscriber subscribe(Link link, Subscribe request) {
    Subscriber subscriber =
        subscribers.computeIfAbsent(link, key -> new Subscriber(link, name, request.digest()));
    subscriber.onRequest(request.serial(), request.fresh());
    return subscriber;
  }

  void unsubscribe(Link link) {
    Optional.ofNullable(subscribers.remove(link)).ifPresent(link::cancel);
  }

  boolean isUnused() {
    return importer == null && subscribers.isEmpty();
  }

  /**
   * Charges memory to the peer that opened this topic; {@link #close} releases it. Returns false if
   * the charge would exceed the limit.
   */
  boolean charge(long bytes) {
    boolean fits = budget.take(opener, bytes);
    chargedBytes += fits ? bytes : 0;
    return fits;
  }

  void close() {
    budget.release(opener, chargedBytes);
  }
}
