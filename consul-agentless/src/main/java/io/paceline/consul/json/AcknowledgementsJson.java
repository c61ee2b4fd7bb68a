package io.paceline.consul.json;

import io.paceline.catalog.registry.Acknowledgements;
import java.util.List;

/** How many receivers have acknowledged a change, and which have not. */
public record AcknowledgementsJson(int acknowledged, List<String> missing) {
  public static AcknowledgementsJson of(Acknowledgements outcome) {
    return new AcknowledgementsJson(outcome.received(), outcome.missing());
  }

  public Acknowledgements toOutcome() {
    return Acknowledgements.of(acknowledged, missing);
  }
}
