package io.paceline.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import io.paceline.catalog.selection.Chosen;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Lets a chooser pick among the ready subchannels, and reports the unary calls to it. Streams are
 * not reported: a quiet one, or one that ends at its deadline, is no sign of a fault. Safe for use
 * by many threads.
 */
final class ChooserPicker extends SubchannelPicker {
  /** What a subchannel connects to. */
  record InstanceKey(String datacenter, String node, String id) {
    static InstanceKey of(ServiceEntry entry) {
      return new InstanceKey(entry.node().datacenter(), entry.node().name(), entry.instance().id());
    }
  }

  /** A ready subchannel, and its instance as the resolver delivered it. */
  record Connection(ServiceEntry entry, Subchannel subchannel) {}

  private final ChannelChooser chooser;
  private final Map<InstanceKey, Connection> ready;

  /**
   * @param ready not empty
   */
  ChooserPicker(ChannelChooser chooser, Map<InstanceKey, Connection> ready) {
    this.chooser = chooser;
    this.ready = Map.copyOf(ready);
  }

  @Override
  public PickResult pickSubchannel(PickSubchannelArgs call) {
    Chosen chosen = chooser.choose(entry -> ready.containsKey(InstanceKey.of(entry))).orElse(null);
    if (chosen == null) {
      return anyRegistered();
    }
    Subchannel subchannel = requireNonNull(ready.get(InstanceKey.of(chosen.entry()))).subchannel;
    if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
      return PickResult.withSubchannel(subchannel);
    }
    // gRPC may discard a pick, so the attempt begins only with the stream.
    return PickResult.withSubchannel(
        subchannel,
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new AttemptTracer(chosen.begin(), info.getCallOptions().getDeadline());
          }
        });
  }

  /**
   * No selected instance is connected. A connection to an ejected or distant one is better than
   * none. If all were withdrawn, the call waits for the resolver, which is about to report that.
   */
  private PickResult anyRegistered() {
    List<Connection> left =
        ready.values().stream().filter(it -> !chooser.isWithdrawn(it.entry)).toList();
    return left.isEmpty()
        ? PickResult.withNoResult()
        : PickResult.withSubchannel(
            left.get(ThreadLocalRandom.current().nextInt(left.size())).subchannel);
  }

  private static boolean hasExpired(@Nullable Deadline deadline) {
    return deadline != null && deadline.isExpired();
  }

  private final class AttemptTracer extends ClientStreamTracer {
    private final CallAttempt attempt;
    private final @Nullable Deadline ownDeadline;
    private final @Nullable Deadline inheritedDeadline = Context.current().getDeadline();
    private volatile boolean hasResponded;

    AttemptTracer(CallAttempt attempt, @Nullable Deadline ownDeadline) {
      this.ownDeadline = ownDeadline;
      this.attempt = attempt;
    }

    @Override
    public void inboundTrailers(Metadata trailers) {
      hasResponded = true;
    }

    /**
     * A lost connection ejects nothing, because working servers close connections too. The
     * subchannel reconnects at once, and the failure of that is reported.
     */
    @Override
    public void streamClosed(Status status) {
      if (hasResponded) {
        chooser.end(attempt, httpStatus(status.getCode()));
      } else { // at the deadline, the status of the stream may be CANCELLED
        boolean isLate = hasExpired(ownDeadline) || hasExpired(inheritedDeadline);
        chooser.end(attempt, isLate ? CallOutcome.NO_RESPONSE : CallOutcome.CANCELLED);
      }
    }
  }

  /** The mapping of google.rpc.Code, so that one setting says which responses are errors. */
  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
