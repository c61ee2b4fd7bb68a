package io.paceline.consul.internal.json;

import io.paceline.catalog.registry.Acknowledgements;
import java.util.List;

/** The number of receivers that acknowledged a change, and the names of any that did not. */
public record AcknowledgementsJson(int acknowledged, List<String> missing) {
  public static AcknowledgementsJson of(Acknowledgements outcome) {
    return new AcknowledgementsJson(outcome.received(), outcome.missing());
  }

  public Acknowledgements toOutcome() {
    return Acknowledgements.of(acknowledged, missing);
  }
}
