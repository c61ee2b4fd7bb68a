package io.paceline.differential;

import io.paceline.testing.differential.DifferentialContract;
import java.util.List;

class ClientsDifferentialTest extends DifferentialContract {
  ClientsDifferentialTest() {
    super(List.of(JdkHost.class, OkHttpHost.class, GrpcHost.class));
  }
}
