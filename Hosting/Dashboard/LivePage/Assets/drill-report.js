// Draws a saved drill report. ReportPage.cs embeds this file and its imports as one script, so their names must be unique.

import { byId } from './dom.js';
import { createDrillView } from './drill-view.js';

const drawDrill = createDrillView(byId('drill-view'));
drawDrill(JSON.parse(byId('report').textContent));
