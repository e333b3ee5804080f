/** Translates etcd's flags, environment variables and YAML file into options of a server. */
@NullMarked
package io.quorate.cli.etcd;

import org.jspecify.annotations.NullMarked;
