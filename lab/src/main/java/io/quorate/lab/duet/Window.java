package io.quorate.lab.duet;

/**
 * One measurement of both builds at the same time; a line of the result file. Immutable.
 *
 * @param round each round has new processes and data directories
 */
record Window(String load, int round, double seconds, Cost baseline, Cost candidate) {}
