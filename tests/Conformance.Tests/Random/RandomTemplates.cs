namespace Conformance.Tests.Random;

/// <summary>
/// Defines <see cref="RandomCommands"/> templates for command families that are tested separately because they need special values.
/// </summary>
/// <remarks>
/// The additional placeholders are <c>{bit}</c>, <c>{offset}</c> for a bit offset, <c>{type}</c> for a bitfield type, <c>{element}</c> for
/// a high-cardinality value, <c>{longitude}</c>, <c>{latitude}</c>, <c>{distance}</c> and <c>{unit}</c>.
/// </remarks>
internal static class RandomTemplates
{
    /// <summary>Gets the templates for bitmap commands, which are applied to both raw and integer-encoded strings.</summary>
    public static string[] Bitmaps { get; } =
    [
        "SET {k} {v}", "SET {k} {n}", "DEL {k}", "INCR {k}", "APPEND {k} {v}", "GETRANGE {k} {n} {n}", "PEXPIREAT {k} {t}",
        "OBJECT ENCODING {k}", "STRLEN {k}",
        "SETBIT {k} {offset} {bit}", "SETBIT {k} {offset} {bit}", "SETBIT {k} {offset} 1", "GETBIT {k} {offset}", "BITCOUNT {k}",
        "BITCOUNT {k} {n} {n}", "BITCOUNT {k} {n} {offset} BIT",
        "BITCOUNT {k} {offset} {n} BIT", "BITCOUNT {k} {c} {n} BYTE", "BITPOS {k} {bit}", "BITPOS {k} {bit} {n}",
        "BITPOS {k} {bit} {n} {n}", "BITPOS {k} {bit} {offset} {n} BIT",
        "BITPOS {k} {bit} {n} {offset} BIT", "BITOP AND {k} {k} {k}", "BITOP OR {k} {k} {k} {k}", "BITOP XOR {k} {k} {k}",
        "BITOP NOT {k} {k}", "BITOP XOR {k} {k}",
        "BITFIELD {k} GET {type} {offset} GET {type} #2", "BITFIELD {k} SET {type} {offset} {n} GET {type} {offset}",
        "BITFIELD {k} INCRBY {type} {offset} {n}",
        "BITFIELD {k} OVERFLOW SAT INCRBY {type} {offset} {v} SET {type} {offset} {n}",
        "BITFIELD {k} OVERFLOW SAT INCRBY {type} {offset} 9223372036854775807",
        "BITFIELD {k} OVERFLOW SAT INCRBY {type} {offset} -9223372036854775808 OVERFLOW WRAP SET {type} #1 9223372036854775807",
        "BITFIELD {k} SET u1 3000 1 OVERFLOW FAIL INCRBY {type} {offset} 200 SET {type} {offset} -100",
        "BITFIELD_RO {k} GET {type} {offset}",
    ];

    /// <summary>Gets the templates for HyperLogLog commands.</summary>
    public static string[] HyperLogLogs { get; } =
    [
        "PFADD {k} {element}", "PFADD {k} {element} {element} {element}", "PFADD {k}",
        "PFADD {k} {element} {element} {element} {element} {element} {element} {element} {element}",
        "PFADD {k} {element} {element} {element} {element} {element} {element} {element} {element}",
        "PFCOUNT {k}", "PFCOUNT {k}", "PFCOUNT {k} {k}", "PFCOUNT {k} {k} {k}", "PFMERGE {k} {k}", "PFMERGE {k} {k} {k}", "GET {k}",
        "STRLEN {k}", "OBJECT ENCODING {k}",
        "PFDEBUG ENCODING {k}", "PFDEBUG DECODE {k}", "COPY {k} {k} REPLACE", "COPY {k} {k} REPLACE", "RENAME {k} {k}", "PEXPIREAT {k} {t}",
    ];

    /// <summary>Gets the templates for commands that corrupt or overwrite a HyperLogLog.</summary>
    public static string[] Corruptions { get; } =
    [
        "SETRANGE {k} {offset} {v}", "APPEND {k} {v}", "SET {k} {v}", "SETRANGE {k} {c} {v}", "SETBIT {k} {offset} {bit}", "DEL {k}",
        "PFDEBUG TODENSE {k}",
    ];

    /// <summary>Gets the templates for geospatial commands, using both scattered and clustered locations.</summary>
    public static string[] Geo { get; } =
    [
        "GEOADD {k} {longitude} {latitude} {m}",
        "GEOADD {k} {longitude} {latitude} {m} {longitude} {latitude} {m} {longitude} {latitude} {m}",
        "GEOADD {k} {longitude} {latitude} {m} {longitude} {latitude} {m} {longitude} {latitude} {m}",
        "GEOADD {k} NX CH {longitude} {latitude} {m}",
        "GEOADD {k} XX CH {longitude} {latitude} {m}", "GEOPOS {k} {m} {m}", "GEOHASH {k} {m} {m}", "GEODIST {k} {m} {m} {unit}",
        "ZREM {k} {m}", "ZADD {k} {element} {m}", "ZRANGE {k} 0 -1 WITHSCORES",
        "GEOSEARCH {k} FROMLONLAT {longitude} {latitude} BYRADIUS {distance} {unit} WITHDIST WITHHASH WITHCOORD",
        "GEOSEARCH {k} FROMLONLAT {longitude} {latitude} BYBOX {distance} {distance} {unit} ASC WITHDIST",
        "GEOSEARCH {k} FROMMEMBER {m} BYRADIUS {distance} {unit} DESC",
        "GEOSEARCH {k} FROMMEMBER {m} BYBOX {distance} {distance} {unit} COUNT 3 ANY",
        "GEOSEARCH {k} FROMLONLAT {longitude} {latitude} BYRADIUS {distance} {unit} COUNT 3",
        "GEORADIUS {k} {longitude} {latitude} {distance} {unit} WITHDIST", "GEORADIUSBYMEMBER {k} {m} {distance} {unit} ASC WITHCOORD",
        "GEORADIUS_RO {k} {longitude} {latitude} {distance} {unit} COUNT 2 DESC",
        "GEOSEARCHSTORE {k} {k} FROMLONLAT {longitude} {latitude} BYRADIUS {distance} {unit}",
        "GEOSEARCHSTORE {l} {k} FROMLONLAT {longitude} {latitude} BYBOX {distance} {distance} {unit} STOREDIST",
        "GEORADIUS {k} {longitude} {latitude} {distance} {unit} STORE {l}",
        "GEORADIUSBYMEMBER {k} {m} {distance} {unit} STOREDIST {l} COUNT 4",
    ];
}
