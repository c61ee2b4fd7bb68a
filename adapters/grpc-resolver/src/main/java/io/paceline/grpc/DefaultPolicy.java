package io.paceline.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import java.util.Map;

/**
 * Makes {@code paceline} the default load balancing policy of channels whose target is a service.
 *
 * <p>A resolver can select a policy only by a service config, and gRPC would then ignore the
 * channel's own one, with its retries and deadlines. So this class is registered under the name of
 * gRPC's default, {@code pick_first}. For every other channel it only forwards to that policy.
 */
final class DefaultPolicy extends LoadBalancerProvider {
  private static final String NAME = "pick_first";

  private final LoadBalancerProvider pickFirst;

  private DefaultPolicy(LoadBalancerProvider pickFirst) {
    this.pickFirst = pickFirst;
  }

  static void registerIn(LoadBalancerRegistry policies) {
    LoadBalancerProvider pickFirst =
        requireNonNull(policies.getProvider(NAME), "gRPC has no policy pick_first");
    policies.register(new DefaultPolicy(pickFirst));
  }

  @Override
  public boolean isAvailable() {
    return true;
  }

  @Override
  public int getPriority() {
    return pickFirst.getPriority() + 1;
  }

  @Override
  public String getPolicyName() {
    return NAME;
  }

  @Override
  public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
    return pickFirst.parseLoadBalancingPolicyConfig(config);
  }

  @Override
  public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
    return new Switching(pickFirst.newLoadBalancer(helper), helper);
  }

  /** Only the first addresses show which resolver a channel has. */
  private static final class Switching extends LoadBalancer {
    private final Helper helper;
    private LoadBalancer policy;

    Switching(LoadBalancer pickFirst, Helper helper) {
      this.policy = pickFirst;
      this.helper = helper;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses result) {
      // There is a config only if the service config names pick_first.
      boolean isOurs =
          result.getAttributes().get(ChooserLoadBalancer.SOURCE) != null
              && result.getLoadBalancingPolicyConfig() == null;
      if (isOurs && !(policy instanceof ChooserLoadBalancer)) {
        policy.shutdown();
        policy = new ChooserLoadBalancer(helper);
      }
      return policy.acceptResolvedAddresses(result);
    }

    @Override
    public void handleNameResolutionError(Status error) {
      policy.handleNameResolutionError(error);
    }

    @Override
    public void requestConnection() {
      policy.requestConnection();
    }

    @Override
    public void shutdown() {
      policy.shutdown();
    }
  }
}
