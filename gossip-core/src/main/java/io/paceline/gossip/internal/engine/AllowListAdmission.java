package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.swim.AdmissionPolicy;
import java.net.InetAddress;
import java.util.function.Predicate;

/** Admits a member only if its address is on the allow-list (memberlist: {@code CIDRsAllowed}). */
record AllowListAdmission(Predicate<InetAddress> allowList, boolean isAuthenticated)
    implements AdmissionPolicy {
  @Override
  public boolean admits(Alive claim) {
    return allowList.test(claim.address().ip());
  }
}
