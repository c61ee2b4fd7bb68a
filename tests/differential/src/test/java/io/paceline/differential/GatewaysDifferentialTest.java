package io.paceline.differential;

import io.paceline.testing.differential.DifferentialContract;
import java.util.List;

class GatewaysDifferentialTest extends DifferentialContract {
  GatewaysDifferentialTest() {
    super(List.of(GatewayHost.class, ServletGatewayHost.class));
  }
}
