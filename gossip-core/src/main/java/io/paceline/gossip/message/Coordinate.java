package io.paceline.gossip.message;

/**
 * A network coordinate (Vivaldi): the distance between two coordinates estimates the round-trip
 * time between their owners. All lengths are in seconds. A coordinate is passed on as received, so
 * the reader must validate it.
 *
 * @param vector the Euclidean part, which has eight dimensions in Serf
 * @param error the owner's error estimate, which has no unit
 * @param adjustment a correction, possibly negative, for latency that the model cannot express
 * @param height the part of each round trip that is spent on the owner's own access link
 */
public record Coordinate(Vector vector, double error, double adjustment, double height) {}
