package io.paceline.grpc;

import static io.grpc.ConnectivityState.CONNECTING;
import static io.grpc.ConnectivityState.IDLE;
import static io.grpc.ConnectivityState.READY;
import static io.grpc.ConnectivityState.TRANSIENT_FAILURE;
import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.selection.CallOutcome;
import io.paceline.catalog.selection.Selection;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.grpc.ChooserPicker.InstanceKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The load balancing policy {@code paceline}: one subchannel for each instance, and a {@link
 * ServiceChooser} that picks among the connected ones. Runs in the channel's synchronization
 * context.
 */
final class ChooserLoadBalancer extends LoadBalancer {
  /*
   * Connecting, reconnecting and the retry of unsent calls (transparent retry) remain gRPC's.
   *
   * An ejected instance leaves the resolver's addresses, and gets a new subchannel when it returns.
   * That is ready only after the HTTP/2 handshake, so an instance that is still frozen gets no call.
   * Meanwhile the instances that it displaces, such as those of another zone, keep the calls.
   */

  /**
   * How long the selected instances may all be connecting before they are ejected. gRPC itself
   * waits for a handshake indefinitely. This is the failover timer of gRFC A56, but shorter than
   * the usual deadline of a call.
   */
  private static final long FAILOVER_MILLIS = 1_000;

  /** The chooser, its catalog, and the selection that the addresses were made from. */
  record Source(ServiceChooser chooser, ServiceCatalog catalog, Selection selection) {}

  /** In the attributes of a resolution result. */
  static final Attributes.Key<Source> SOURCE = Attributes.Key.create("io.paceline.source");

  /** In the attributes of an address group. */
  static final Attributes.Key<ServiceEntry> ENTRY = Attributes.Key.create("io.paceline.entry");

  static final class Provider extends LoadBalancerProvider {
    private static final int PRIORITY = 5; // gRPC's default; no other provider has this name

    @Override
    public boolean isAvailable() {
      return true;
    }

    @Override
    public int getPriority() {
      return PRIORITY;
    }

    @Override
    public String getPolicyName() {
      return PacelineNameResolverProvider.SCHEME;
    }

    @Override
    public LoadBalancer newLoadBalancer(Helper helper) {
      return new ChooserLoadBalancer(helper);
    }
  }

  private static final class Endpoint {
    final Subchannel subchannel;
    ServiceEntry entry;

    /** False once it has left the resolver's addresses. */
    boolean isSelected = true;

    /** A failure stays until the subchannel is ready, as in gRPC's own policies (gRFC A62). */
    ConnectivityStateInfo state = ConnectivityStateInfo.forNonError(CONNECTING);

    Endpoint(Subchannel subchannel, ServiceEntry entry) {
      this.subchannel = subchannel;
      this.entry = entry;
    }

    boolean isReady() {
      return state.getState() == READY;
    }

    boolean isConnecting() {
      return !isReady() && !isFailing();
    }

    boolean isFailing() {
      return state.getState() == TRANSIENT_FAILURE;
    }
  }

  private final Helper helper;
  private final Map<InstanceKey, Endpoint> endpoints = new LinkedHashMap<>();
  private @Nullable ChannelChooser chooser;
  private Selection resolved = Selection.EMPTY;
  private @Nullable ScheduledHandle failover;

  /** Why the resolver has no addresses; OK while it has some. */
  private Status resolution = Status.OK;

  ChooserLoadBalancer(Helper helper) {
    this.helper = helper;
  }

  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses result) {
    Source given = result.getAttributes().get(SOURCE);
    if (given == null) {
      Status error =
          Status.UNAVAILABLE.withDescription(
              "the load balancing policy \"paceline\" needs a target paceline:///SERVICE");
      handleNameResolutionError(error);
      return error;
    }
    chooser = new ChannelChooser(given.chooser, given.catalog, given.selection, helper);
    resolved = given.selection;
    resolution = Status.OK;
    endpoints.values().forEach(endpoint -> endpoint.isSelected = false);
    for (EquivalentAddressGroup group : result.getAddresses()) {
      ServiceEntry entry = requireNonNull(group.getAttributes().get(ENTRY));
      InstanceKey key = InstanceKey.of(entry);
      Endpoint known = endpoints.get(key);
      if (known != null && isReusable(known, group, entry)) {
        known.entry = entry;
        known.isSelected = true;
      } else {
        if (known != null) {
          known.subchannel.shutdown();
        }
        endpoints.put(key, connect(group, entry));
      }
    }
    // An ejection may have ended although its instance still accepts no connection.
    endpoints.values().stream().filter(Endpoint::isFailing).forEach(this::reportFailure);
    publish();
    return Status.OK;
  }

  /** Only connections to eligible instances stay, such as one whose host name does not resolve. */
  @Override
  public void handleNameResolutionError(Status error) {
    resolution = error;
    publish();
  }

  @Override
  public void shutdown() {
    drop(endpoint -> true);
    setFailoverTimer(false);
  }

  /** A failing instance that has changed may have restarted, so it does not wait for a back-off. */
  private static boolean isReusable(
      Endpoint known, EquivalentAddressGroup group, ServiceEntry entry) {
    return known.subchannel.getAddresses().getAddresses().equals(group.getAddresses())
        && (!known.isFailing() || known.entry.instance().equals(entry.instance()));
  }

  private Endpoint connect(EquivalentAddressGroup group, ServiceEntry entry) {
    Subchannel subchannel =
        helper.createSubchannel(CreateSubchannelArgs.newBuilder().setAddresses(group).build());
    Endpoint endpoint = new Endpoint(subchannel, entry);
    subchannel.start(state -> onState(endpoint, state));
    subchannel.requestConnection();
    return endpoint;
  }

  private void onState(Endpoint endpoint, ConnectivityStateInfo state) {
    if (!endpoint.equals(endpoints.get(InstanceKey.of(endpoint.entry)))) {
      return; // it was shut down
    }
    if (!endpoint.isFailing() || state.getState() == READY) {
      endpoint.state = state;
    }
    if (state.getState() == IDLE) {
      endpoint.subchannel.requestConnection();
    } else if (state.getState() == TRANSIENT_FAILURE) {
      reportFailure(endpoint);
      helper.refreshNameResolution(); // a host name may have a new address
    }
    publish();
  }

  private void reportFailure(Endpoint endpoint) {
    ChannelChooser current = requireNonNull(chooser);
    current
        .choose(endpoint.entry::equals)
        .ifPresent(chosen -> current.end(chosen.begin(), CallOutcome.CONNECT_FAILURE));
  }

  private void publish() {
    boolean isServed = endpoints.values().stream().anyMatch(it -> it.isSelected && it.isReady());
    if (resolution.isOk()) {
      drop(endpoint -> !endpoint.isSelected && (isServed || !canStandIn(endpoint)));
    } else {
      drop(endpoint -> !canStandIn(endpoint));
    }
    Map<InstanceKey, ChooserPicker.Connection> ready = new HashMap<>();
    Status failure = resolution;
    boolean isConnecting = false;
    for (Endpoint endpoint : endpoints.values()) {
      if (endpoint.isReady()) {
        ready.put(
            InstanceKey.of(endpoint.entry),
            new ChooserPicker.Connection(endpoint.entry, endpoint.subchannel));
      } else if (endpoint.isFailing()) {
        failure = endpoint.state.getStatus();
      } else {
        isConnecting = true;
      }
    }
    setFailoverTimer(isConnecting && !isServed);
    if (!ready.isEmpty()) {
      helper.updateBalancingState(READY, new ChooserPicker(requireNonNull(chooser), ready));
    } else if (isConnecting || isAboutToChange()) {
      helper.updateBalancingState(CONNECTING, new FixedResultPicker(PickResult.withNoResult()));
    } else {
      helper.updateBalancingState(
          TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(failure)));
    }
  }

  private boolean canStandIn(Endpoint endpoint) {
    return endpoint.isReady() && requireNonNull(chooser).isStillEligible(endpoint.entry);
  }

  private void setFailoverTimer(boolean shouldRun) {
    if (shouldRun && failover == null) {
      failover =
          helper
              .getSynchronizationContext()
              .schedule(
                  this::onFailoverTimer,
                  FAILOVER_MILLIS,
                  TimeUnit.MILLISECONDS,
                  helper.getScheduledExecutorService());
    } else if (!shouldRun && failover != null) {
      failover.cancel();
      failover = null;
    }
  }

  /** If there are no other instances, these stay selected, and their handshakes go on. */
  private void onFailoverTimer() {
    failover = null;
    endpoints.values().stream().filter(Endpoint::isConnecting).forEach(this::reportFailure);
    publish();
  }

  private void drop(Predicate<Endpoint> isUnwanted) {
    for (var all = endpoints.values().iterator(); all.hasNext(); ) {
      Endpoint endpoint = all.next();
      if (isUnwanted.test(endpoint)) {
        endpoint.subchannel.shutdown();
        all.remove();
      }
    }
  }

  /**
   * Whether the resolver is about to deliver other instances, as it does those of another zone
   * after an ejection. Calls then wait instead of failing.
   */
  private boolean isAboutToChange() {
    return resolution.isOk()
        && !resolved.entries().containsAll(requireNonNull(chooser).selection().entries());
  }
}
