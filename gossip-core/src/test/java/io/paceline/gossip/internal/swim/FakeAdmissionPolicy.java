package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Alive;
import java.util.ArrayList;
import java.util.List;

/**
 * A fake policy that admits or rejects claims as the test directs and records every claim it
 * checks.
 */
final class FakeAdmissionPolicy implements AdmissionPolicy {
  final List<Alive> askedAbout = new ArrayList<>();
  boolean admits = true;
  boolean authenticated = true;

  @Override
  public boolean isAuthenticated() {
    return authenticated;
  }

  @Override
  public boolean admits(Alive claim) {
    askedAbout.add(claim);
    return admits;
  }
}
