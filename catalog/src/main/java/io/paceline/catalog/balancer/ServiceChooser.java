package io.paceline.catalog.balancer;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.balancer.eligibility.SelectionPolicy;
import io.paceline.catalog.balancer.eligibility.SelectionPolicy.Locality;
import io.paceline.catalog.balancer.engine.Balancer;
import io.paceline.catalog.balancer.engine.CallAttempt.Delivery;
import io.paceline.catalog.balancer.engine.Chosen;
import io.paceline.catalog.balancer.engine.Selection;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.common.validation.Arguments;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses instances of one service (client-side load balancing). It reads the catalog on each
 * choice, so there is nothing to subscribe to or close. Thread-safe.
 *
 * <pre>{@code
 * String greeting = chooser.idempotent().call(instance -> fetch(instance.uri("http")));
 * }</pre>
 *
 * <p>{@link #call} chooses an instance and reports the outcome. It retries only {@linkplain
 * #idempotent idempotent} requests. An asynchronous client uses {@link #callAsync}.
 *
 * <p>Reuse one chooser per service, because the chooser holds the per-instance statistics, the
 * ejections and the retry budget.
 *
 * <p>An instance that fails a call is ejected, for this chooser only: see {@link CallOutcome}. The
 * ejection lasts 5 s, and doubles up to 20 s while the instance stays unreachable. It ends early if
 * the catalog shows that the instance was replaced or has recovered. If every eligible instance is
 * ejected, the chooser uses them anyway, and the first success readmits them all. If a call gets no
 * response, the chooser also asks gossip to probe the instance's member.
 *
 * <p>While the service is so overloaded that all calls come close to their timeout, the ejected
 * instances that accept connections are used too, so that the others are not overwhelmed.
 *
 * <p>The chooser fails over to linked datacenters, including when all local instances are ejected:
 * see {@link ServiceCatalog#lookup(String)}.
 *
 * <p>If the catalog loses track of the last eligible instances and has no others, the chooser keeps
 * using them. The last instance therefore stays in use until its owner is declared dead. The
 * freshness of the {@link #selection} indicates when this happens.
 */
public final class ServiceChooser {
  static {
    Balancer.setAccessor(chooser -> chooser.balancer);
  }

  /**
   * Sends one request to an instance, and waits for the response.
   *
   * @param <T> the type of the response
   */
  @FunctionalInterface
  public interface Call<T extends @Nullable Object> {
    /**
     * Sends the request. An {@link IOException} counts against the instance, unless it is the
     * connect failure of a nested call through Paceline.
     */
    T send(ServiceEntry instance) throws IOException, InterruptedException;
  }

  private final Balancer balancer;
  private final Delivery delivery;

  private ServiceChooser(Balancer balancer, Delivery delivery) {
    this.balancer = balancer;
    this.delivery = delivery;
  }

  /** Returns a builder for a chooser over a service's instances in the given catalog. */
  public static Builder builder(ServiceCatalog catalog, String service) {
    return new Builder(catalog, service);
  }

  /**
   * Returns a view of this chooser for requests that are safe to retry. Its {@link #call} and
   * {@link #callAsync} retry a {@linkplain CallOutcome#ofFailure connect failure} on up to three
   * other instances. Such a failure does not prove that nothing was sent, because the client may
   * have followed a redirect or reconnected.
   *
   * <p>The view shares all state with this chooser. Adapters behave the same with or without this
   * view, because they know each request's method and whether the request was sent.
   */
  public ServiceChooser idempotent() {
    return new ServiceChooser(balancer, Delivery.IDEMPOTENT);
  }

  /**
   * Makes a call to a chosen instance on this thread, and returns its response. If the call fails
   * with an {@link IOException}, the instance is ejected. The function runs at most once, unless
   * this is an {@link #idempotent} view. An interrupt or an unchecked exception ejects nothing.
   *
   * <p>The client owns its connections and timeouts. Give it a connect timeout, because a request
   * to an unreachable host blocks until that timeout expires.
   *
   * <p>If no instance is available, this method first {@linkplain ServiceCatalog#load waits for the
   * catalog} for up to 15 s. It sets no other time limit, so give the call a timeout.
   *
   * @throws NoInstanceException if no instance is eligible
   * @throws IOException the failure of the last attempt
   * @throws IllegalStateException if the catalog is closed
   */
  public <T extends @Nullable Object> T call(Call<T> call)
      throws IOException, InterruptedException {
    return call(call, response -> CallOutcome.SUCCESS);
  }

  /**
   * Like {@link #call(Call)}, for a protocol in which a response can be a server error.
   *
   * @param outcome classifies a response, for example by {@link CallOutcome#ofHttpStatus}. The
   *     response is returned regardless of its outcome
   */
  public <T extends @Nullable Object> T call(Call<T> call, Function<? super T, CallOutcome> outcome)
      throws IOException, InterruptedException {
    return call(Routing.DEFAULT, call, outcome);
  }

  /** Like {@link #call(Call, Function)}, for a call with a hash key or a filter. */
  public <T extends @Nullable Object> T call(
      Routing routing, Call<T> call, Function<? super T, CallOutcome> outcome)
      throws IOException, InterruptedException {
    return balancer.call(routing, delivery, call, outcome);
  }

  /**
   * Like {@link #call(Routing, Call, Function)}, for an asynchronous client. It never blocks.
   *
   * @param call starts one request, under the rules of {@link Call#send}. It may run on any thread,
   *     and must not block. If its stage fails with an {@link IOException} or a {@link
   *     TimeoutException}, the instance is ejected
   * @return the response, or the failure of the last attempt. Canceling the future prevents further
   *     attempts, but does not abort a request
   */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Routing routing,
      Function<ServiceEntry, ? extends CompletionStage<T>> call,
      Function<? super T, CallOutcome> outcome) {
    return balancer.callAsync(routing, delivery, call, outcome);
  }

  /**
   * Chooses an instance, or returns empty if none is eligible or known. The chooser does not learn
   * how a request to that instance ends, so prefer {@link #call}.
   *
   * @throws IllegalStateException if the catalog is closed
   */
  public Optional<ServiceEntry> choose() {
    return choose(Routing.DEFAULT);
  }

  /** Like {@link #choose()}, but uses a hash key or a filter. */
  public Optional<ServiceEntry> choose(Routing routing) {
    return balancer.choose(routing).map(Chosen::entry);
  }

  /**
   * Like {@link #choose()}, but blocks until an instance is eligible. Use it to wait for a service
   * at startup. Requests sent directly to the returned instance are not reported, so make calls
   * with {@link #call}.
   *
   * @throws TimeoutException if no instance becomes eligible in time. The message either says that
   *     the service has no eligible instance, or explains why the catalog is not current
   * @throws IllegalStateException if the catalog is closed
   */
  public ServiceEntry await(Duration timeout) throws InterruptedException, TimeoutException {
    return balancer.await(timeout);
  }

  /**
   * Returns the instances that this chooser currently chooses among, with their freshness.
   *
   * @throws IllegalStateException if the catalog is closed
   */
  public ServiceView selection() {
    Selection now = balancer.selection();
    return ServiceView.of(
        balancer.service(),
        now.entries().stream().sorted(ServiceView.ORDER).toList(),
        now.freshness());
  }

  @Override
  public String toString() {
    return "chooser of " + balancer.service();
  }

  /** Builds a chooser. Every setting has a default. Not thread-safe. */
  public static final class Builder {
    private final String service;
    private final CatalogFront catalog;
    private Strategy strategy = Strategy.LEAST_LOADED;
    private final SelectionPolicy.Builder policy = SelectionPolicy.builder();
    private Predicate<? super ServiceEntry> filter = entry -> true;
    private IntFunction<CallOutcome> httpOutcomes = CallOutcome::ofHttpStatus;
    private boolean ejection = true;

    private final List<ChooserListener> listeners = new ArrayList<>();
    private String caller;
    private String zone = "";
    private boolean near;
    private InstantSource clock = InstantSource.system();
    private LongSupplier nanoTime = System::nanoTime;

    private Builder(ServiceCatalog catalog, String service) {
      this.catalog = CatalogFront.of(catalog);
      this.caller = this.catalog.caller().name();
      this.service = requireNonNull(service, "service");
    }

    /** Sets how an instance is picked; {@link Strategy#LEAST_LOADED} by default. */
    public Builder strategy(Strategy value) {
      strategy = requireNonNull(value, "strategy");
      return this;
    }

    /**
     * Sets whether to exclude instances that have a warning. By default, such instances are
     * included and use their warning weight.
     */
    public Builder onlyPassing(boolean on) {
      policy.worstHealth(on ? HealthStatus.PASSING : HealthStatus.WARNING);
      return this;
    }

    /**
     * Limits this caller to {@code count} near instances and {@code count} far ones, which bounds
     * the number of connections between many callers and many instances. A rendezvous hash of the
     * {@linkplain #caller caller's name} selects the instances. The limit must be at least 1.
     * Default: no limit.
     */
    public Builder subsetMax(int count) {
      policy.subsetMax(count);
      return this;
    }

    /**
     * Restricts the choice to matching instances, for example by tag; see {@link
     * io.paceline.catalog.ServiceFilter}.
     */
    public Builder filter(Predicate<? super ServiceEntry> value) {
      filter = requireNonNull(value, "filter");
      return this;
    }

    /**
     * Sets which responses count as errors, by their HTTP status code. The default is {@link
     * CallOutcome#ofHttpStatus}. The setting applies to the calls of all adapters. The status of a
     * gRPC call is first mapped to its HTTP status code, as {@code google.rpc.Code} defines.
     *
     * @param value returns {@link CallOutcome#SUCCESS}, {@link CallOutcome#CLIENT_ERROR} or {@link
     *     CallOutcome#SERVER_ERROR}. Any other outcome counts as a server error, so that a call
     *     with a response is never retried
     */
    public Builder httpOutcomes(IntFunction<CallOutcome> value) {
      httpOutcomes = requireNonNull(value, "httpOutcomes");
      return this;
    }

    /**
     * Sets whether an instance that fails is ejected; true by default. Without ejection, calls that
     * were never sent are still retried, and {@link Strategy#LEAST_LOADED} still prefers the
     * instances that work. But failures no longer move calls out of a preferred zone or subset.
     */
    public Builder ejection(boolean value) {
      ejection = value;
      return this;
    }

    /**
     * Adds a listener for ejections and retries. Listeners are called in the order they were added.
     */
    public Builder listener(ChooserListener value) {
      listeners.add(requireNonNull(value, "listener"));
      return this;
    }

    /**
     * Sets the caller's name, which determines its subset of a large service. Default: the name of
     * the member that the catalog belongs to, if there is one.
     */
    public Builder caller(String value) {
      caller = requireNonNull(value, "caller");
      return this;
    }

    /**
     * Prefers the instances in this zone: they get all calls while enough of them are eligible. By
     * default, or if the string is empty, no zone is preferred.
     */
    public Builder zone(String value) {
      zone = requireNonNull(value, "zone");
      return this;
    }

    /**
     * Prefers the instances whose estimated round trip is within 5 ms of the shortest. Only the
     * catalog of a gossip member has such estimates. Default: false.
     */
    public Builder near(boolean on) {
      near = on;
      return this;
    }

    /**
     * Sets the clock for drains, warm-ups, ejections and the durations of calls, so that a test can
     * control the time. By default, the chooser uses the system's clock, and measures durations
     * with {@link System#nanoTime}.
     */
    public Builder clock(InstantSource value) {
      clock = requireNonNull(value, "clock");
      nanoTime = () -> Instant.EPOCH.until(value.instant(), ChronoUnit.NANOS);
      return this;
    }

    /**
     * Builds the chooser; later changes to this builder do not affect the chooser.
     *
     * @throws IllegalArgumentException if both {@link #zone} and {@link #near} are set, or the
     *     subset is empty
     */
    public ServiceChooser build() {
      Arguments.require(zone.isEmpty() || !near, "zone", zone, "not be combined with near");
      Locality byZone = zone.isEmpty() ? Locality.ANYWHERE : Locality.SAME_ZONE;
      policy.locality(near ? Locality.SHORTEST_ROUND_TRIP : byZone);
      var settings =
          new Balancer.Settings(
              strategy,
              policy.build(),
              filter,
              httpOutcomes,
              ejection,
              List.copyOf(listeners),
              caller,
              zone,
              clock,
              nanoTime);
      return new ServiceChooser(new Balancer(catalog, service, settings), Delivery.MAYBE_SENT);
    }
  }
}
