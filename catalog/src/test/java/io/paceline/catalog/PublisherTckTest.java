package io.paceline.catalog;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.commons.support.ReflectionSupport;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.reactivestreams.tck.flow.support.PublisherVerificationRules;

/**
 * The rules for publishers, tested by the Reactive Streams technology compatibility kit. A rule
 * that the kit would skip fails here.
 */
public final class PublisherTckTest {
  /**
   * The kit's empty placeholders; completion (1.5, 1.7), because a catalog never completes; and the
   * optional multicast, because events are coalesced for each subscriber.
   */
  private static final String NOT_APPLICABLE = "untested_.*|.*_spec10[57]_.*|.*_multicast_.*";

  private static final long TIMEOUT_MILLIS = 5_000;
  private static final long SILENCE_MILLIS = 50;
  private static final long POLL_MILLIS = 20;
  private static final long GC_MILLIS = 1_000;

  @TestFactory
  Stream<DynamicTest> rules() {
    return Stream.of(PublisherVerificationRules.class.getMethods())
        .filter(rule -> !rule.getName().matches(NOT_APPLICABLE))
        .sorted(Comparator.comparing(Method::getName))
        .map(
            rule ->
                dynamicTest(rule.getName(), () -> ReflectionSupport.invokeMethod(rule, new Kit())));
  }

  private static final class Kit extends FlowPublisherVerification<CatalogEvent> {
    Kit() {
      super(new TestEnvironment(TIMEOUT_MILLIS, SILENCE_MILLIS, POLL_MILLIS), GC_MILLIS);
    }

    @Override
    @SuppressWarnings("NullAway") // rule 1.9 subscribes with null
    public Flow.Publisher<CatalogEvent> createFlowPublisher(long elements) {
      WatchedCatalog catalog = new WatchedCatalog();
      Flow.Publisher<CatalogEvent> publisher = catalog.publisher("web");
      return to -> publisher.subscribe(to == null ? null : new Finite(catalog, to, elements));
    }

    @Override
    public Flow.Publisher<CatalogEvent> createFailedFlowPublisher() {
      return new WatchedCatalog()
          .publisher(
              "web",
              task -> {
                throw new RejectedExecutionException();
              });
    }
  }

  /**
   * Gives a stream the length that the kit asks for: each event causes the next change, and the
   * last one ends the stream. Requests and cancellation go directly to the publisher.
   */
  private static final class Finite implements Flow.Subscriber<CatalogEvent> {
    private final WatchedCatalog catalog;
    private final Flow.Subscriber<? super CatalogEvent> to;
    private Flow.@Nullable Subscription subscription;
    private long remaining;

    Finite(WatchedCatalog catalog, Flow.Subscriber<? super CatalogEvent> to, long elements) {
      this.catalog = catalog;
      this.to = to;
      this.remaining = elements;
    }

    @Override
    public void onSubscribe(Flow.Subscription begun) {
      subscription = begun;
      to.onSubscribe(begun);
    }

    @Override
    public void onNext(CatalogEvent event) {
      to.onNext(event);
      if (--remaining > 0) {
        catalog.put("web-" + remaining, 80);
      } else {
        Objects.requireNonNull(subscription).cancel();
        to.onComplete();
      }
    }

    @Override
    public void onError(Throwable failure) {
      to.onError(failure);
    }

    @Override
    public void onComplete() {
      to.onComplete();
    }
  }
}
