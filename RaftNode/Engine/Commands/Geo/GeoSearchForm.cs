namespace RaftNode.Commands.Geo;

/// <summary>The ways in which a command says what it searches for.</summary>
internal enum GeoSearchForm
{
    /// <summary>GEORADIUS: a place and a radius come first.</summary>
    Point,

    /// <summary>GEORADIUSBYMEMBER: a member and a radius come first.</summary>
    Member,

    /// <summary>GEOSEARCH: a keyword introduces the center and the shape.</summary>
    Words,
}
