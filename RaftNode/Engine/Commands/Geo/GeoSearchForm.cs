namespace RaftNode.Commands.Geo;

/// <summary>Specifies the syntax that a geospatial search command uses to define the search area.</summary>
internal enum GeoSearchForm
{
    /// <summary>The GEORADIUS syntax, which starts with coordinates and a radius.</summary>
    Point,

    /// <summary>The GEORADIUSBYMEMBER syntax, which starts with a member and a radius.</summary>
    Member,

    /// <summary>The GEOSEARCH syntax, which uses keywords to specify the center and the shape.</summary>
    Keywords,
}
