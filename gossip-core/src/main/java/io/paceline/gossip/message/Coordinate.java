package io.paceline.gossip.message;

/**
 * A network coordinate (Vivaldi): the distance between two coordinates estimates the round-trip
 * time between their owners. All lengths are seconds. It is carried as received; the reader must
 * validate it.
 *
 * @param vector the Euclidean part, eight dimensions at Serf agents
 * @param error the owner's error estimate, without unit
 * @param adjustment correction for what the model cannot express, may be negative
 * @param height the part of each round trip that is spent at the owner's own access link
 */
public record Coordinate(Vector vector, double error, double adjustment, double height) {}
